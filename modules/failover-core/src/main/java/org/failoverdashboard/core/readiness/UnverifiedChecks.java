package org.failoverdashboard.core.readiness;

import static org.failoverdashboard.core.api.Finding.Severity.WORTH_KNOWING;

import java.util.List;
import java.util.stream.Stream;
import org.failoverdashboard.core.readiness.HostCheck.Status;
import org.failoverdashboard.core.readiness.HostCheck.Subject;
import org.failoverdashboard.core.readiness.ReadinessCheck.Hit;

/**
 * Reports the checks that could not run, so that the absence of a finding is not taken for a pass.
 */
final class UnverifiedChecks {
  static final List<ReadinessCheck> CHECKS =
      List.of(
          new ReadinessCheck(
              "server-checks",
              WORTH_KNOWING,
              "a server could not be inspected",
              context ->
                  context.servers().stream()
                      .filter(server -> !server.hasResponded())
                      .map(server -> Hit.onServer(server, "", "")),
              "The settings, slots and access rules of {node} were not checked, because it could not be queried.",
              "Restore the connection to {node}."),
          new ReadinessCheck(
              "privileged-checks",
              WORTH_KNOWING,
              "the role may not read what a check needs",
              context ->
                  context
                      .respondingServers()
                      .flatMap(server ->
                          server.missingPrivileges(
                              "watch", "read-settings", "read-settings-files", "read-access-rules"))
                      .map(privilege -> Hit.clusterWide(privilege.neededFor(), privilege.grant())),
              "Some checks did not run, because the role lacks the privileges {name}.",
              "Grant them as a superuser on the primary.",
              "{value}"),
          new ReadinessCheck(
              "host-checks",
              WORTH_KNOWING,
              "a test on a host could not run",
              UnverifiedChecks::findUnverifiedHostChecks,
              "Not checked on {name}: {value}.",
              "Run failover setup {address} if a node has no host access, or update a manually installed rejoin.sh after each upgrade. Otherwise the checks run again by themselves."));

  private UnverifiedChecks() {}

  private static Stream<Hit> findUnverifiedHostChecks(ReadinessContext context) {
    return context.equipment().hostChecks().stream()
        .filter(check -> check.status() == Status.UNVERIFIED)
        .map(check ->
            Hit.clusterWide(
                check.node(),
                (check.subject() == Subject.ACCESS
                        ? "rejoin, restart and replication logins"
                        : check.label())
                    + " ("
                    + check.detail()
                    + ")"));
  }
}
