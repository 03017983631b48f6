package org.failoverdashboard.web.rest;

import jakarta.inject.Inject;
import jakarta.ws.rs.container.ContainerRequestContext;
import jakarta.ws.rs.container.ContainerResponseContext;
import jakarta.ws.rs.container.ContainerResponseFilter;
import jakarta.ws.rs.ext.Provider;
import org.failoverdashboard.history.api.incidents.HistoryReadSource;
import org.failoverdashboard.history.api.incidents.HistoryReadSource.ReadSourceStatus;

/**
 * Adds a response header with the data source and its lag: {@code Failover-Read-From: replica;
 * behind-ms=240} or {@code primary}. It is omitted if no replica is configured.
 */
@Provider
@ReplicaReadable
public class ReadSourceHeaderFilter implements ContainerResponseFilter {
  static final String NAME = "Failover-Read-From";

  @Inject private HistoryReadSource source;

  @Override
  public void filter(ContainerRequestContext request, ContainerResponseContext response) {
    source
        .current()
        .ifPresent(readSourceStatus ->
            response.getHeaders().putSingle(NAME, headerValue(readSourceStatus)));
  }

  static String headerValue(ReadSourceStatus readSourceStatus) {
    if (!readSourceStatus.replica()) {
      return "primary";
    }
    return readSourceStatus.behind() == null
        ? "replica"
        : "replica; behind-ms=" + readSourceStatus.behind().toMillis();
  }
}
