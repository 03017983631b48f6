/** Benchmarks of a running instance: probes, push latency, REST, alerts and startup. */
package org.failoverdashboard.bench.live;
