package org.failoverdashboard.failover.internal.readiness;

import static org.failoverdashboard.common.postgres.SqlErrors.translate;

import jakarta.inject.Inject;
import java.sql.SQLException;
import java.time.Duration;
import java.util.Map;
import java.util.Optional;
import org.failoverdashboard.common.SingletonBean;
import org.failoverdashboard.common.events.Actor;
import org.failoverdashboard.common.events.DomainEvent;
import org.failoverdashboard.common.text.ReasonValidator;
import org.failoverdashboard.core.api.ActionPreview;
import org.failoverdashboard.core.readiness.OwnershipResolver;
import org.failoverdashboard.core.supervise.incidents.EventEmitter;
import org.failoverdashboard.failover.api.TakeoverService;
import org.failoverdashboard.regions.api.errors.InventoryConflictException;
import org.failoverdashboard.regions.api.inventory.Cluster;
import org.jspecify.annotations.Nullable;

/**
 * Takes over a cluster from another installation. The takeover is stored first, so that it works
 * without a writable server; the leader instance then writes the marker.
 */
@SingletonBean
public record DefaultTakeoverService(
    ReadinessMonitor readiness, OwnershipStore titles, EventEmitter emitter)
    implements TakeoverService {
  @Inject
  public DefaultTakeoverService {}

  @Override
  public ActionPreview preview(Cluster cluster) {
    return OwnershipResolver.previewTakeover(cluster, readiness.ownership(cluster.id()));
  }

  @Override
  public Duration takeOver(Cluster cluster, Actor actor, @Nullable String reason) {
    String validatedReason = ReasonValidator.required(reason);
    Optional<Integer> takeoverNumber =
        readiness.ownership(cluster.id()).flatMap(OwnershipResolver::nextTakeoverNumber);
    if (takeoverNumber.isEmpty()) {
      throw new InventoryConflictException(
          "",
          "Cluster %s is not managed by another installation, so there is nothing to take over. Its readiness lists other blockers."
              .formatted(cluster.name()));
    }
    DomainEvent event =
        emitter.event(
            cluster.name(),
            "cluster.taken_over",
            actor,
            validatedReason,
            Map.of("taken", takeoverNumber.get()));
    try {
      titles.recordTakeover(cluster.id(), takeoverNumber.get(), event);
    } catch (SQLException failure) {
      throw translate(failure);
    }
    readiness.invalidate(cluster.id());
    emitter.publish(event);
    return OwnershipStore.MAX_AGE;
  }
}
