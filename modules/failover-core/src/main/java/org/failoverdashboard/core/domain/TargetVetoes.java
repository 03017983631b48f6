package org.failoverdashboard.core.domain;

import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import org.failoverdashboard.common.text.UnitFormat;
import org.failoverdashboard.core.api.DecisionSnapshot;
import org.failoverdashboard.core.api.GuardVeto;
import org.failoverdashboard.core.api.Readiness;
import org.failoverdashboard.core.readiness.DataChecks;
import org.failoverdashboard.monitoring.api.observations.NodeObservations;
import org.failoverdashboard.regions.api.inventory.Node;

/** Finds the known harm of a switchover to one standby. The operator can override each veto. */
final class TargetVetoes {
  private static final String CATCH_UP_REMEDY =
      "wait until it has caught up, or reduce the write load";

  private TargetVetoes() {}

  static List<GuardVeto> of(DecisionSnapshot snapshot, Node target, Readiness readiness) {
    NodeObservations standby = snapshot.observations().node(target.id()).orElseThrow();
    List<GuardVeto> vetoes = new ArrayList<>();
    String shortfall = SwitchoverTargets.quorumBlocker(snapshot, standby);
    if (shortfall != null) {
      vetoes.add(
          new GuardVeto(
              SwitchoverRules.NOT_READY_RULE,
              target.name() + " " + shortfall,
              "start or add a synchronous standby"));
    } else {
      outage(target, readiness).ifPresent(vetoes::add);
    }
    String lag = SwitchoverTargets.lagBlocker(snapshot, standby);
    Duration catchUp = SwitchoverForecast.of(snapshot.observations(), target).catchUp();
    if (lag != null) {
      vetoes.add(
          new GuardVeto(
              SwitchoverRules.LONG_PAUSE_RULE, target.name() + " " + lag, CATCH_UP_REMEDY));
    } else if (catchUp.compareTo(SwitchoverForecast.MAX_CATCH_UP) > 0) {
      vetoes.add(
          new GuardVeto(
              SwitchoverRules.LONG_PAUSE_RULE,
              "writes would pause for about %s while %s catches up"
                  .formatted(UnitFormat.time(catchUp), target.name()),
              CATCH_UP_REMEDY));
    }
    readiness.findings().stream()
        .filter(it -> it.condition().risk() != null && !it.is(DataChecks.PASSWORD_LOGGED))
        .filter(it -> target.name().equals(it.node()))
        .map(ReadinessRules::toVeto)
        .forEach(vetoes::add);
    // Every standby is repointed, and the target is after a rollback.
    readiness
        .findingsOf(DataChecks.PASSWORD_LOGGED)
        .findFirst()
        .map(ReadinessRules::toVeto)
        .ifPresent(vetoes::add);
    return vetoes;
  }

  /** Joins the findings, because one override accepts all of them. */
  private static Optional<GuardVeto> outage(Node target, Readiness readiness) {
    return readiness.findings().stream()
        .filter(it -> it.candidates().contains(target.name()))
        .map(ReadinessRules::toVeto)
        .map(it -> new GuardVeto(SwitchoverRules.NOT_READY_RULE, it.reason(), it.override()))
        .reduce((first, next) ->
            new GuardVeto(
                first.guard(),
                first.reason() + ". " + next.reason(),
                first.override() + " " + next.override()));
  }
}
