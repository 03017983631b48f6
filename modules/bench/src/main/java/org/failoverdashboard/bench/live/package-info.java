/**
 * {@code ./failover bench live}: the way from a probe to a pixel, measured on the real program.
 *
 * <p>{@link org.failoverdashboard.bench.live.ProgramUnderLoad} is what runs, {@link
 * org.failoverdashboard.bench.servers.NodeServers} are what it watches, {@link
 * org.failoverdashboard.bench.browsers.Browsers} are the browsers, and each {@link
 * org.failoverdashboard.bench.live.LiveBench.Part} measures some of the figures.
 */
package org.failoverdashboard.bench.live;
