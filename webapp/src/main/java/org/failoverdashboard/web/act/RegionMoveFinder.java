package org.failoverdashboard.web.act;

import jakarta.enterprise.context.ApplicationScoped;
import jakarta.inject.Inject;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.UUID;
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
@ApplicationScoped
public class RegionMoveFinder {
  /** An incident's id carries the time it was recorded, which can be this long after it began. */
  private static final Duration TOLD_WITHIN = Duration.ofMinutes(15);

  private RegionMoveService moving;
  private IncidentService incidentService;
  private Inventory inventory;
  private Time time;

  /** For the container's proxy only. */
  @SuppressWarnings("NullAway.Init")
  protected RegionMoveFinder() {}

  @Inject
  public RegionMoveFinder(
      RegionMoveService moving, IncidentService incidentService, Inventory inventory, Time time) {
    this.moving = moving;
    this.incidentService = incidentService;
    this.inventory = inventory;
    this.time = time;
  }

  /**
   * Lists moves, newest first.
   *
   * @param kind the filter; null for all evacuations and failbacks
   */
  List<RegionMove> newest(@Nullable String kind) {
    return switch (kind) {
      case null -> moving.moves();
      case "LOSS" ->
          losses(incidentService.recent(EventLog.MAX_PAGE)).stream().map(Loss::move).toList();
      case "EVACUATE", "RETURN" ->
          moving.moves().stream().filter(move -> move.kind() == Kind.valueOf(kind)).toList();
      default ->
          throw new InvalidInputException(
              "kind", "must be EVACUATE, RETURN or LOSS, or be left out, was " + kind);
    };
  }

  public boolean exists(UUID id) {
    return moving.move(id).isPresent() || loss(id).isPresent();
  }

  /**
   * @param id of an evacuation or failback, or of any incident of a region failure
   */
  Optional<RegionMoveReport> find(UUID id) {
    return moving
        .move(id)
        .map(move -> RegionMoveReport.of(move, incidentService::incident))
        .or(() -> loss(id).map(loss -> RegionMoveReport.of(loss, time.now())));
  }

  private Optional<Loss> loss(UUID id) {
    return incidentService
        .incident(id)
        .flatMap(one ->
            losses(near(one)).stream()
                .filter(loss -> loss.incidents().stream().anyMatch(it -> it.id().equals(id)))
                .findFirst());
  }

  /** A page holds the newest before an id, and ids have the order of time. */
  private List<Incident> near(Incident one) {
    Instant from = one.startedAt().minus(TOLD_WITHIN);
    UUID before = new UUID(one.startedAt().plus(TOLD_WITHIN).toEpochMilli() << 16, 0);
    List<Incident> near = new ArrayList<>();
    List<Incident> page;
    do {
      page = incidentService.page(before, EventLog.MAX_PAGE);
      near.addAll(page);
      before = page.isEmpty() ? before : page.getLast().id();
    } while (page.size() == EventLog.MAX_PAGE && page.getLast().startedAt().isAfter(from));
    return near;
  }

  private List<Loss> losses(List<Incident> among) {
    return new RegionFailureDetector(inventory.regions(), inventory.clusters())
        .detect(among, time.now());
  }
}
