package org.failoverdashboard.client.setup;

import java.time.Duration;
import java.util.HashMap;
import java.util.Map;
import java.util.function.Predicate;
import org.failoverdashboard.client.ApiClient;
import org.failoverdashboard.client.ClientException;
import org.failoverdashboard.client.ClientSession;
import org.failoverdashboard.client.setup.ClusterLayout.Member;
import org.failoverdashboard.client.setup.PatroniCluster.Phase;
import org.failoverdashboard.common.network.HostPort;

/** Inspects and controls the Patroni of each host, through handover.sh. */
record PatroniControl(ClientSession session, OperatorSsh ssh, ClusterLayout layout) {
  /** Covers several of Patroni's loops, also with a high {@code loop_wait}. */
  private static final Duration LOOP_TIMEOUT = Duration.ofMinutes(2);

  PatroniCluster inspect() {
    Map<HostPort, HostReport> reports = new HashMap<>();
    layout
        .reachableMembers()
        .forEach(it -> reports.put(it.address(), run(it, "inspect", new ShellScript())));
    return new PatroniCluster(layout, reports);
  }

  HostReport run(Member member, String action, ShellScript variables) {
    return new HostReport(
        ssh.run(
            member.address().host(),
            variables
                .set("PORT", member.address().port())
                .set("ACTION", action)
                .set("PATRONI_STORE", ShellScript.resource("patroni_store.py"))
                .render("handover.sh"),
            ""));
  }

  void record(Phase phase) {
    layout.members().forEach(it -> run(it, "record", new ShellScript().set("PHASE", phase.word())));
  }

  /** Returns once every running Patroni has noticed the change. */
  PatroniCluster setPaused(PatroniCluster known, boolean paused) {
    run(layout.primary(), paused ? "pause" : "resume", new ShellScript());
    return await(
        known,
        it -> it.allReportPause(paused),
        "Not every Patroni has noticed the " + (paused ? "pause" : "end of the pause"));
  }

  /** Reads only the primary and the store again. */
  PatroniCluster refresh(PatroniCluster known) {
    Map<HostPort, HostReport> reports = new HashMap<>(known.reports());
    reports.put(layout.primary().address(), run(layout.primary(), "progress", new ShellScript()));
    return new PatroniCluster(layout, reports);
  }

  PatroniCluster await(PatroniCluster known, Predicate<PatroniCluster> condition, String failure) {
    PatroniCluster[] latest = {known};
    boolean reached =
        session.await(
            LOOP_TIMEOUT,
            () -> {
              latest[0] = refresh(known);
              return condition.test(latest[0]);
            });
    if (!reached) {
      throw ClientException.failed(
          failure + " after 2 minutes. Check 'patronictl list' and Patroni's log.");
    }
    return latest[0];
  }

  /** Says which system protects the cluster, as the hosts and the instance report it now. */
  String describeProtection() {
    try {
      return describeProtection(inspect());
    } catch (ClientException e) {
      return PatroniMoveRules.UNKNOWN_PROTECTION.formatted(layout.name());
    }
  }

  String describeProtection(PatroniCluster patroni) {
    boolean readyHere =
        session
            .api()
            .find(ApiClient.path("clusters", layout.name(), "readiness"))
            .filter(it -> it.path("ready").asBoolean())
            .isPresent();
    return PatroniMoveRules.describeProtection(patroni, readyHere);
  }
}
