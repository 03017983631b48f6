package org.failoverdashboard.web.rest;

import jakarta.enterprise.context.ApplicationScoped;
import jakarta.inject.Inject;
import jakarta.ws.rs.BeanParam;
import jakarta.ws.rs.GET;
import jakarta.ws.rs.Path;
import jakarta.ws.rs.Produces;
import jakarta.ws.rs.QueryParam;
import jakarta.ws.rs.core.MediaType;
import java.util.List;
import java.util.Set;
import java.util.UUID;
import java.util.stream.Collectors;
import org.eclipse.microprofile.openapi.annotations.Operation;
import org.eclipse.microprofile.openapi.annotations.parameters.Parameter;
import org.eclipse.microprofile.openapi.annotations.responses.APIResponse;
import org.eclipse.microprofile.openapi.annotations.tags.Tag;
import org.failoverdashboard.access.api.VisibleClusters;
import org.failoverdashboard.common.errors.InvalidInputException;
import org.failoverdashboard.common.events.DomainEvent;
import org.failoverdashboard.history.api.events.EventLog;
import org.failoverdashboard.history.api.events.RecordedEvent;
import org.failoverdashboard.regions.api.errors.NotInInventoryException;
import org.failoverdashboard.regions.api.inventory.Inventory;
import org.failoverdashboard.web.access.Caller;
import org.jspecify.annotations.Nullable;

/** The REST endpoint for the event log. */
@Path("events")
@Produces(MediaType.APPLICATION_JSON)
@Tag(name = "History")
@ApplicationScoped
public class EventsResource {
  private static final Set<String> BUILT_IN_STREAMS =
      Set.of("system", "access", "retention", EventLog.BACKUP_STREAM);
  private static final String REGION_PREFIX = "region:";

  @Inject private EventLog log;
  @Inject private Inventory inventory;
  @Inject private Caller caller;

  @GET
  @Operation(
      summary = "List events, newest first",
      description =
          "The view:NAME streams store point-in-time views and are returned only when"
              + " requested by name.")
  @APIResponse(responseCode = "200", description = "A page of events")
  @APIResponse(responseCode = "404", ref = "Problem")
  public Page<EventItem> events(
      @Parameter(description = "Filter by stream: cluster:NAME, region:CODE, system or view:NAME")
          @QueryParam("stream")
          @Nullable String stream,
      @Parameter(
              description =
                  "Filter by the ID of a request (its X-Request-Id response header),"
                      + " operation or incident")
          @QueryParam("correlation")
          @Nullable String correlation,
      @BeanParam PageQuery page) {
    int limit = page.limit();
    Long cursorPosition = page.cursorPosition();
    if (cursorPosition != null && isPastNewestEvent(cursorPosition)) {
      throw PageQuery.invalidCursor();
    }
    List<RecordedEvent> events =
        correlation == null
            ? readEvents(stream, cursorPosition, limit + 1)
            : readByCorrelation(parseCorrelationId(correlation), stream, cursorPosition, limit + 1);
    return Page.of(
        events.stream().map(EventItem::of).toList(),
        limit,
        event -> Long.toString(event.position()));
  }

  /** It would be answered with the newest events, as if it were the first page. */
  private boolean isPastNewestEvent(long position) {
    return log.page(null, null, 1).stream().noneMatch(newest -> position <= newest.position());
  }

  private static UUID parseCorrelationId(String correlationId) {
    try {
      return UUID.fromString(correlationId);
    } catch (IllegalArgumentException e) {
      throw new InvalidInputException(
          "correlation", "must be the id of a request, an operation or an incident");
    }
  }

  private List<RecordedEvent> readByCorrelation(
      UUID correlationId, @Nullable String stream, @Nullable Long before, int limit) {
    VisibleClusters visibleClusters = caller.visible();
    if (stream == null) {
      return log.correlatedWith(
          correlationId,
          visibleClusters.everything() ? null : visibleStreams(visibleClusters),
          before,
          limit);
    }
    if (!isVisible(visibleClusters, stream)) {
      throw unknownStream(stream);
    }
    return log.correlatedWith(correlationId, Set.of(stream), before, limit);
  }

  private List<RecordedEvent> readEvents(
      @Nullable String stream, @Nullable Long before, int limit) {
    VisibleClusters visibleClusters = caller.visible();
    if (stream != null) {
      return readStreamPage(stream, visibleClusters, before, limit);
    }
    return visibleClusters.everything()
        ? log.page(null, before, limit)
        : log.pageOf(visibleStreams(visibleClusters), before, limit);
  }

  /** A stream that must not be seen is answered as one that there is not. */
  private List<RecordedEvent> readStreamPage(
      String stream, VisibleClusters visibleClusters, @Nullable Long before, int limit) {
    boolean streamVisible = isVisible(visibleClusters, stream);
    List<RecordedEvent> page = streamVisible ? log.page(stream, before, limit) : List.of();
    boolean streamExists = !page.isEmpty() || before != null || streamExists(stream);
    if (!streamVisible || !streamExists) {
      throw unknownStream(stream);
    }
    return page;
  }

  /** PostgreSQL's text holds no U+0000, so nothing is ever recorded under a name with one. */
  private static boolean isVisible(VisibleClusters visibleClusters, String stream) {
    return stream.indexOf('\0') < 0
        && (visibleClusters.everything()
            || DomainEvent.clusterOf(stream).filter(visibleClusters::sees).isPresent());
  }

  /** Also while nothing was recorded of it yet, or nothing is left. */
  private boolean streamExists(String stream) {
    return BUILT_IN_STREAMS.contains(stream)
        || DomainEvent.clusterOf(stream).flatMap(inventory::cluster).isPresent()
        || inventory.regions().stream()
            .anyMatch(region -> stream.equals(REGION_PREFIX + region.code()));
  }

  private static Set<String> visibleStreams(VisibleClusters visibleClusters) {
    return visibleClusters.clusters().stream()
        .map(DomainEvent::clusterStream)
        .collect(Collectors.toUnmodifiableSet());
  }

  private static NotInInventoryException unknownStream(String stream) {
    return new NotInInventoryException("There is no stream " + stream + ".");
  }
}
