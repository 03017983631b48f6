/** Stand-ins for browsers: thousands of WebSockets, read by a few threads. */
package org.failoverdashboard.bench.browsers;
