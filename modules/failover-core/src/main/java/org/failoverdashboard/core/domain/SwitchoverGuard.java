package org.failoverdashboard.core.domain;

import java.util.Arrays;
import java.util.List;
import java.util.Locale;
import java.util.function.Function;
import java.util.stream.Stream;
import org.failoverdashboard.core.api.Snapshot;
import org.failoverdashboard.core.api.Veto;
import org.failoverdashboard.monitoring.api.observations.Diagnosis;
import org.failoverdashboard.regions.api.inventory.HandsOff;
import org.jspecify.annotations.Nullable;

/** The guards of a switchover: each is a reason not to begin one, whoever the target is. */
enum SwitchoverGuard {
  PAUSED("resume the cluster", snapshot -> Guard.paused(snapshot.observations().cluster())),

  FAILOVER_RUNNING(
      "wait until it has ended",
      snapshot ->
          snapshot.circumstances().failoverRunning()
              ? "a failover or switchover of this cluster has begun and not ended"
              : null),

  NOT_LEADING(
      "nothing to do: the observer that leads acts",
      snapshot ->
          snapshot.circumstances().controlDatabaseUp() && !snapshot.circumstances().leading()
              ? "another observer leads"
              : null),

  CONTROL_DATABASE_DOWN(
      "bring the control database back",
      snapshot ->
          snapshot.circumstances().controlDatabaseUp()
              ? null
              : "the control database does not answer, and no switchover begins without it"),

  /** Whoever took over would have to wait for the same standbys. */
  COMMITS_STALLED(
      "start a standby that commits wait for, or let them go on without one",
      snapshot ->
          snapshot.diagnosis().kind() == Diagnosis.Kind.COMMITS_STALLED
              ? snapshot.diagnosis().evidence()
              : null),

  PRIMARY_NOT_WELL(
      "order a failover when the primary is gone",
      snapshot ->
          switch (snapshot.diagnosis().kind()) {
            case HEALTHY, DEGRADED, COMMITS_STALLED -> null;
            case WRITES_STALLED,
                PRIMARY_SUSPECTED,
                PRIMARY_UNREACHABLE,
                PRIMARY_REJECTING,
                PRIMARY_DEAD,
                NO_PRIMARY,
                FOLLOWING,
                TWO_PRIMARIES,
                UNKNOWN ->
                "the primary does not do well: " + snapshot.diagnosis().evidence();
          }),

  PRIMARY_IN_MAINTENANCE(
      "end the primary's maintenance",
      snapshot ->
          Guard.maintained(snapshot)
              .map(node ->
                  "the primary is in maintenance"
                      + HandsOff.told(node.maintainedBy())
                      + ": nothing may be done to it")
              .orElse(null));

  private final String override;
  private final Function<Snapshot, @Nullable String> reason;

  SwitchoverGuard(String override, Function<Snapshot, @Nullable String> reason) {
    this.override = override;
    this.reason = reason;
  }

  String id() {
    return name().toLowerCase(Locale.ROOT).replace('_', '-');
  }

  static List<Veto> vetoes(Snapshot snapshot) {
    return Arrays.stream(values()).flatMap(guard -> guard.veto(snapshot)).toList();
  }

  private Stream<Veto> veto(Snapshot snapshot) {
    String because = reason.apply(snapshot);
    return because == null ? Stream.empty() : Stream.of(new Veto(id(), because, override));
  }
}
