package org.failoverdashboard.web.operations;

import jakarta.inject.Inject;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.UUID;
import org.failoverdashboard.common.SingletonBean;
import org.failoverdashboard.common.errors.InvalidInputException;
import org.failoverdashboard.common.time.Time;
import org.failoverdashboard.failover.api.RegionMove;
import org.failoverdashboard.failover.api.RegionMove.Kind;
import org.failoverdashboard.failover.api.RegionMoveService;
import org.failoverdashboard.history.api.events.EventLog;
import org.failoverdashboard.history.api.incidents.Incident;
import org.failoverdashboard.history.api.incidents.IncidentService;
import org.failoverdashboard.history.api.moves.RegionFailureDetector;
import org.failoverdashboard.history.api.moves.RegionFailureDetector.Loss;
import org.failoverdashboard.history.api.moves.RegionMoveReport;
import org.failoverdashboard.regions.api.inventory.Inventory;
import org.jspecify.annotations.Nullable;

/** Looks up region evacuations, failbacks and failures. */
@SingletonBean
public class RegionMoveFinder {
  /** An incident's id carries the time it was recorded, which can be this long after it began. */
  private static final Duration CORRELATION_WINDOW = Duration.ofMinutes(15);

  private final RegionMoveService moveService;
  private final IncidentService incidentService;
  private final Inventory inventory;
  private final Time time;

  @Inject
  public RegionMoveFinder(
      RegionMoveService moveService,
      IncidentService incidentService,
      Inventory inventory,
      Time time) {
    this.moveService = moveService;
    this.incidentService = incidentService;
    this.inventory = inventory;
    this.time = time;
  }

  /**
   * Lists moves, newest first.
   *
   * @param kind the filter; null for all evacuations and failbacks
   */
  List<RegionMove> listNewest(@Nullable String kind) {
    return switch (kind) {
      case null -> moveService.moves();
      case "LOSS" ->
          detectRegionLosses(incidentService.recent(EventLog.MAX_PAGE_SIZE)).stream()
              .map(Loss::move)
              .toList();
      case "EVACUATE", "RETURN" ->
          moveService.moves().stream().filter(move -> move.kind() == Kind.valueOf(kind)).toList();
      default ->
          throw new InvalidInputException(
              "kind", "must be EVACUATE, RETURN or LOSS, or be left out, was " + kind);
    };
  }

  public boolean exists(UUID id) {
    return moveService.move(id).isPresent() || findRegionLoss(id).isPresent();
  }

  /**
   * @param id of an evacuation or failback, or of any incident of a region failure
   */
  Optional<RegionMoveReport> find(UUID id) {
    return moveService
        .move(id)
        .map(move -> RegionMoveReport.of(move, incidentService::incident))
        .or(() -> findRegionLoss(id).map(loss -> RegionMoveReport.of(loss, time.now())));
  }

  private Optional<Loss> findRegionLoss(UUID id) {
    return incidentService
        .incident(id)
        .flatMap(incident ->
            detectRegionLosses(incidentsAround(incident)).stream()
                .filter(loss -> loss.incidents().stream().anyMatch(it -> it.id().equals(id)))
                .findFirst());
  }

  /** A page holds the newest before an id, and ids have the order of time. */
  private List<Incident> incidentsAround(Incident incident) {
    Instant from = incident.startedAt().minus(CORRELATION_WINDOW);
    UUID cursorId = new UUID(incident.startedAt().plus(CORRELATION_WINDOW).toEpochMilli() << 16, 0);
    List<Incident> nearbyIncidents = new ArrayList<>();
    List<Incident> page;
    do {
      page = incidentService.page(cursorId, EventLog.MAX_PAGE_SIZE);
      nearbyIncidents.addAll(page);
      cursorId = page.isEmpty() ? cursorId : page.getLast().id();
    } while (page.size() == EventLog.MAX_PAGE_SIZE && page.getLast().startedAt().isAfter(from));
    return nearbyIncidents;
  }

  private List<Loss> detectRegionLosses(List<Incident> incidents) {
    return new RegionFailureDetector(inventory.regions(), inventory.clusters())
        .detect(incidents, time.now());
  }
}
