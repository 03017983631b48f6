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
import org.failoverdashboard.history.api.events.UnknownStreamException;
import org.failoverdashboard.regions.api.inventory.Inventory;
import org.failoverdashboard.web.access.Caller;
import org.jspecify.annotations.Nullable;

/** The REST endpoint for the event log. */
@Path("events")
@Produces(MediaType.APPLICATION_JSON)
@Tag(name = "History")
@ApplicationScoped
public class EventsResource {
  private static final Set<String> ALWAYS_THERE = Set.of("system", "access", "retention");
  private static final String REGION = "region:";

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
    Long before = page.position();
    if (before != null && isBeyondTheEnd(before)) {
      throw PageQuery.invalidCursor();
    }
    List<RecordedEvent> found =
        correlation == null
            ? read(stream, before, limit + 1)
            : following(id(correlation), stream, before, limit + 1);
    return Page.of(
        found.stream().map(EventItem::of).toList(),
        limit,
        event -> Long.toString(event.position()));
  }

  /** It would be answered with the newest events, as if it were the first page. */
  private boolean isBeyondTheEnd(long position) {
    return log.page(null, null, 1).stream().noneMatch(newest -> position <= newest.position());
  }

  private static UUID id(String correlation) {
    try {
      return UUID.fromString(correlation);
    } catch (IllegalArgumentException e) {
      throw new InvalidInputException(
          "correlation", "must be the id of a request, an operation or an incident");
    }
  }

  private List<RecordedEvent> following(
      UUID correlation, @Nullable String stream, @Nullable Long before, int limit) {
    VisibleClusters visibleClusters = caller.visible();
    if (stream == null) {
      return log.correlatedWith(
          correlation,
          visibleClusters.everything() ? null : streams(visibleClusters),
          before,
          limit);
    }
    if (!sees(visibleClusters, stream)) {
      throw new UnknownStreamException(stream);
    }
    return log.correlatedWith(correlation, Set.of(stream), before, limit);
  }

  private List<RecordedEvent> read(@Nullable String stream, @Nullable Long before, int limit) {
    VisibleClusters visibleClusters = caller.visible();
    if (stream != null) {
      return page(stream, visibleClusters, before, limit);
    }
    return visibleClusters.everything()
        ? log.page(null, before, limit)
        : log.pageOf(streams(visibleClusters), before, limit);
  }

  /** A stream that must not be seen is answered as one that there is not. */
  private List<RecordedEvent> page(
      String stream, VisibleClusters visibleClusters, @Nullable Long before, int limit) {
    boolean seen = sees(visibleClusters, stream);
    List<RecordedEvent> page = seen ? log.page(stream, before, limit) : List.of();
    boolean there = !page.isEmpty() || before != null || isThere(stream);
    if (!seen || !there) {
      throw new UnknownStreamException(stream);
    }
    return page;
  }

  /** PostgreSQL's text holds no U+0000, so nothing is ever recorded under a name with one. */
  private static boolean sees(VisibleClusters visibleClusters, String stream) {
    return stream.indexOf('\0') < 0
        && (visibleClusters.everything()
            || DomainEvent.clusterOf(stream).filter(visibleClusters::sees).isPresent());
  }

  /** Also while nothing was recorded of it yet, or nothing is left. */
  private boolean isThere(String stream) {
    return ALWAYS_THERE.contains(stream)
        || DomainEvent.clusterOf(stream).flatMap(inventory::cluster).isPresent()
        || inventory.regions().stream().anyMatch(region -> stream.equals(REGION + region.code()));
  }

  private static Set<String> streams(VisibleClusters visibleClusters) {
    return visibleClusters.clusters().stream()
        .map(DomainEvent::clusterStream)
        .collect(Collectors.toUnmodifiableSet());
  }
}
