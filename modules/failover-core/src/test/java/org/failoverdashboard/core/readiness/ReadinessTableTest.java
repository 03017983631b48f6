package org.failoverdashboard.core.readiness;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.UnaryOperator;
import java.util.stream.Stream;
import org.assertj.core.api.InstanceOfAssertFactories;
import org.failoverdashboard.common.postgres.ManagedStandbyNames;
import org.failoverdashboard.core.TestCluster;
import org.failoverdashboard.core.api.ClientProblem.Cause;
import org.failoverdashboard.core.api.Condition;
import org.failoverdashboard.core.api.FailoverManager;
import org.failoverdashboard.core.api.Finding;
import org.failoverdashboard.core.api.Finding.Severity;
import org.failoverdashboard.core.api.HookStatus;
import org.failoverdashboard.core.api.InstallationLayout;
import org.failoverdashboard.core.api.ManagerStatus;
import org.failoverdashboard.core.api.ManagerStatus.Member;
import org.failoverdashboard.core.api.Readiness;
import org.failoverdashboard.core.api.TrackedDependent;
import org.failoverdashboard.core.archive.BackfillMethod;
import org.failoverdashboard.core.readiness.ServerInspection.Kind;
import org.failoverdashboard.monitoring.api.observations.ClusterObservations.Verification;
import org.failoverdashboard.regions.api.policy.FailureResponse;
import org.failoverdashboard.regions.api.policy.Policy;
import org.failoverdashboard.regions.api.policy.SynchronousGoal;
import org.failoverdashboard.regions.api.policy.TimingProfile;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.MethodSource;

class ReadinessTableTest {
  /**
   * What brings each check about in a cluster where all is well, and everything that is found then.
   */
  private record Case(UnaryOperator<Answers> change, String... found) {
    String checkId() {
      return found[0].split(" ", 2)[0];
    }

    @Override
    public String toString() {
      return Arrays.toString(found);
    }
  }

  private static Answers healthy() {
    return new Answers(TestCluster.healthy());
  }

  private static TestCluster healthyWithExemption(String exemption) {
    return TestCluster.healthy().withExemptions(exemption).writes("alpha", 1000);
  }

  /** Returns a cluster with asynchronous commits whose policy allows a small data loss. */
  private static Answers lossTolerant(FailureResponse onSilence) {
    Answers servers =
        new Answers(asynchronousCluster().maxLossBytes(1000).onSilenceWithoutQuorum(onSilence));
    List.of("alpha", "beta", "gamma")
        .forEach(node -> servers.set(node, "synchronous_standby_names", ""));
    return servers;
  }

  private static TestCluster asynchronousCluster() {
    return new TestCluster().standbyNames("").allStream();
  }

  /** It says that of beta. */
  private static ManagerStatus patroniStatus(boolean paused, String state, boolean pendingRestart) {
    return new ManagerStatus(
        paused,
        List.of(
            new Member("alpha", "leader", "running", null, false),
            new Member("beta", "replica", state, null, pendingRestart)),
        null);
  }

  private static ManagerStatus cloudNativePgStatus(boolean paused) {
    return new ManagerStatus(paused, List.of(), null, null, FailoverManager.CLOUDNATIVEPG, null);
  }

  private static Stream<Case> cases() {
    return Stream.of(
        new Case(
            _ -> GateChecksTest.withGate("ROLE batch"),
            "loss-limit-bypassed alpha",
            "silence-waits",
            "region-blocks-commits",
            "region-prevents-failover"),
        new Case(
            _ -> GateChecksTest.withoutGate().lacksPrivileges("keep-slots"),
            "gate-lacks-privilege alpha",
            "region-blocks-commits"),
        new Case(
            _ -> GateChecksTest.withoutGate().set("alpha", "max_replication_slots", "0"),
            "gate-lacks-capacity alpha",
            "region-blocks-commits"),
        new Case(
            _ -> GateChecksTest.withDistantInstance(GateChecksTest.withoutGate()),
            "gate-lacks-instance alpha",
            "region-blocks-commits"),
        new Case(it -> it.hostFails(HostCheck.Subject.ACCESS, ""), "host-access beta"),
        new Case(it -> it.hostFails(HostCheck.Subject.SCRIPT, ""), "host-script beta"),
        new Case(
            it -> it.hostFails(HostCheck.Subject.SCRIPT_VERSION, ""), "host-script-outdated beta"),
        new Case(it -> it.hostFails(HostCheck.Subject.SUDO, ""), "host-sudo beta"),
        new Case(it -> it.hostFails(HostCheck.Subject.SPACE, ""), "host-space beta"),
        new Case(
            it -> it.hostFails(HostCheck.Subject.SHARED_MEMORY, ""), "host-shared-memory beta"),
        new Case(it -> it.hostFails(HostCheck.Subject.UNIT, ""), "host-unit beta"),
        new Case(it -> it.hostFails(HostCheck.Subject.GUARD, ""), "host-guard beta"),
        new Case(it -> it.hostFails(HostCheck.Subject.FILES, ""), "host-files beta"),
        new Case(it -> it.hostFails(HostCheck.Subject.BACKUP, ""), "backup-too-old"),
        new Case(
            it -> it.hostCheck("beta", HostCheck.Subject.BACKUP, "", HostCheck.Status.UNVERIFIED),
            "backup-unverified"),
        new Case(it -> it.hostFails(HostCheck.Subject.REJOIN, "gamma"), "host-rejoin beta"),
        new Case(
            it ->
                it.addFact("beta", Kind.CONNINFO_PASSWORD, "password", "", "")
                    .lacksPrivileges("set-log-min-messages"),
            "password-logged beta"),
        new Case(
            it -> it.addFact("alpha", Kind.UNVERIFIED, "UNLOGGED_TABLES", "denied", ""),
            "databases-unscanned beta",
            "databases-unscanned gamma"),
        new Case(it -> it.withoutHostAccess(), "login-untested"),
        new Case(it -> it.hostFails(HostCheck.Subject.REWIND_LOGIN, "gamma"), "rewind-login beta"),
        new Case(
            it -> it.hostFails(HostCheck.Subject.REPLICATION_LOGIN, "gamma"),
            "replication-login beta"),
        new Case(
            it -> it.hostFails(HostCheck.Subject.STREAMING_LOGIN, "gamma"),
            "standbys-cannot-follow",
            "replication-login beta"),
        new Case(
            it -> it.clientProblem(Cause.LOAD_BALANCER_INCOMPLETE), "load-balancer-incomplete"),
        new Case(it -> it.clientProblem(Cause.LOAD_BALANCER_OUTDATED), "load-balancer-outdated"),
        new Case(
            it -> it.clientProblem(Cause.LOAD_BALANCER_IGNORED),
            "load-balancer-ignored beta",
            "load-balancer-ignored gamma"),
        new Case(it -> it.clientProblem(Cause.PRIMARY_UNROUTED), "primary-unrouted"),
        new Case(it -> it.clientProblem(Cause.ADDRESS_MISROUTED), "client-address-misrouted"),
        new Case(it -> it.clientProblem(Cause.ADDRESS_UNVERIFIED), "client-address-unverified"),
        new Case(
            _ -> new Answers(TestCluster.healthy().region("gamma", "region-alpha")),
            "region-loses-data",
            "region-prevents-failover",
            "region-blocks-commits"),
        new Case(
            _ ->
                new Answers(
                    TestCluster.healthy()
                        .region("beta", "region-alpha")
                        .region("gamma", "region-alpha")),
            "region-prevents-failover"),
        new Case(
            it -> it.layout(new InstallationLayout(Map.of(), "region-alpha", null)),
            "region-prevents-failover"),
        new Case(
            _ -> new Answers(TestCluster.healthy().region("gamma", "region-beta")),
            "region-blocks-commits"),
        new Case(
            it ->
                it.set(
                    "beta",
                    "synchronous_standby_names",
                    ManagedStandbyNames.of(List.of("alpha", "gamma"))),
            "synchronous-list-unmanaged beta"),
        new Case(
            it -> it.goal(SynchronousGoal.REGION).set("alpha", "synchronous_standby_names", ""),
            "synchronous-goal-unmet alpha",
            "region-loses-data",
            "synchronous-list-unmanaged beta",
            "synchronous-list-unmanaged gamma"),
        new Case(it -> it.clientProblem(Cause.POOLER_AUTH_QUERY), "pooler-auth-query"),
        new Case(it -> it.clientProblem(Cause.POOLER_UNAVAILABLE), "pooler-unavailable"),
        new Case(it -> it.clientProblem(Cause.POOLER_NOT_SWITCHABLE), "pooler-not-switchable"),
        new Case(it -> it.clientProblem(Cause.POOLER_PAUSED), "pooler-paused"),
        new Case(it -> it.clientProblem(Cause.POOLER_MISROUTED), "pooler-misrouted"),
        new Case(it -> it.clientProblem(Cause.POOLER_UNVERIFIED), "pooler-unverified"),
        new Case(it -> it.clientProblem(Cause.POOLER_SESSION_MODE), "pooler-session-mode"),
        new Case(it -> it.clientProblem(Cause.DNS_NOT_UPDATED), "dns-not-updated"),
        new Case(it -> it.clientProblem(Cause.DNS_PORTS), "dns-ports"),
        new Case(it -> it.clientProblem(Cause.COMMAND_PENDING), "route-command-pending"),
        new Case(it -> it.clientProblem(Cause.COMMAND_FAILING), "route-command-failing"),
        new Case(it -> it.profile(TimingProfile.FASTEST), "fastest-profile"),
        new Case(
            _ ->
                new Answers(
                    TestCluster.healthy()
                        .withHookStatus(new HookStatus(true, false, null, null, List.of()))),
            "fence-untested"),
        new Case(
            _ ->
                new Answers(
                    TestCluster.healthy()
                        .withHookStatus(
                            new HookStatus(true, true, null, null, List.of("the test failed")))),
            "command-failed"),
        new Case(it -> it.lacksPrivileges("promote", "set-primary-conninfo"), "watched-only"),
        new Case(
            it -> it.addFact("gamma", Kind.MANAGER, "repmgrd", "its sessions are there", "repmgr"),
            "managed-elsewhere"),
        new Case(
            it ->
                it.addFact(
                    "gamma", Kind.MANAGER, "Patroni", "its sessions are there", "patronictl"),
            "patroni-undeclared",
            "managed-elsewhere"),
        new Case(it -> it.managerStatus(patroniStatus(false, "streaming", false)), "patroni"),
        new Case(it -> it.managerStatus(cloudNativePgStatus(false)), "cloudnativepg"),
        new Case(
            it -> it.managerStatus(cloudNativePgStatus(true)),
            "cloudnativepg-paused",
            "cloudnativepg"),
        new Case(
            it ->
                it.managerStatus(ManagerStatus.unresponsive(FailoverManager.CLOUDNATIVEPG, "403")),
            "cloudnativepg-unavailable",
            "cloudnativepg"),
        new Case(
            it -> it.addFact("gamma", Kind.MANAGER, "CloudNativePG", "a setting", "kubectl cnpg"),
            "cloudnativepg-undeclared",
            "managed-elsewhere"),
        new Case(
            it -> it.managerStatus(ManagerStatus.unresponsive("no response")),
            "patroni-silent",
            "patroni"),
        new Case(
            it -> it.managerStatus(patroniStatus(true, "streaming", false)),
            "patroni-paused",
            "patroni"),
        new Case(
            it -> it.managerStatus(new ManagerStatus(false, List.of(), null, "Access is denied")),
            "patroni-denied",
            "patroni"),
        new Case(
            it ->
                new Answers(TestCluster.healthy().paused())
                    .managerStatus(patroniStatus(false, "streaming", false)),
            "patroni-not-paused",
            "patroni"),
        new Case(
            it -> it.managerStatus(patroniStatus(false, "start failed", false)),
            "patroni-member beta",
            "patroni"),
        new Case(
            it -> it.managerStatus(patroniStatus(false, "streaming", true)),
            "patroni-restart beta",
            "patroni"),
        new Case(it -> it.withMarker("beta", Answers.OTHER_INSTALLATION, 0, 1), "held-elsewhere"),
        new Case(
            it ->
                it.withOwnershipRecord(
                    new OwnershipRecord(Answers.OWN_INSTALLATION, 1, true, false, false, Set.of())),
            "taken-over"),
        new Case(
            it ->
                new Answers(new TestCluster().withoutNodes("beta", "gamma").writes("alpha", 1000)),
            "no-standby"),
        new Case(
            it -> it.refusesConnection("beta", "28P01"),
            "password-refused beta",
            "loss-not-allowed"),
        new Case(
            it -> it.refusesConnection("beta", "28000"), "not-admitted beta", "loss-not-allowed"),
        new Case(
            it -> it.refusesConnection("beta", "08001"), "no-sign-in beta", "loss-not-allowed"),
        new Case(
            it -> it.set("beta", "allow_alter_system", "off"),
            "alter-system-off beta",
            "loss-not-allowed"),
        new Case(
            it -> it.addFact("beta", Kind.UNWRITTEN_SETTING, "Permission denied", "", ""),
            "alter-system-fails beta",
            "loss-not-allowed"),
        new Case(
            it ->
                it.addFact("beta", Kind.BROKEN_FILE, "postgresql.conf, line 7", "syntax error", ""),
            "settings-unreadable beta",
            "loss-not-allowed"),
        new Case(it -> it.set("beta", "fsync", "off"), "no-fsync beta"),
        new Case(
            _ -> new Answers(TestCluster.healthy().neverPromote("beta")),
            "synchronous-not-promotable beta"),
        new Case(
            it -> it.addFact("alpha", Kind.PASSWORD_END, "replicator", "2027-01-01", ""),
            "password-ends"),
        new Case(
            it -> it.addFact("beta", Kind.COMMAND_LINE, "primary_conninfo", "", ""),
            "upstream-fixed beta",
            "loss-not-allowed"),
        new Case(
            it ->
                it.addFact(
                    "beta", Kind.COMMAND_LINE, "default_transaction_read_only", "read-only", ""),
            "read-only-fixed beta"),
        new Case(
            it -> it.addFact("alpha", Kind.COMMAND_LINE, "synchronous_standby_names", "", ""),
            "fence-fixed alpha"),
        new Case(it -> it.lacksPrivileges("promote"), "right-to-promote"),
        new Case(it -> it.lacksPrivileges("end-sessions"), "right-to-fence"),
        new Case(it -> it.lacksPrivileges("read-settings"), "right-to-promote"),
        new Case(it -> it.lacksPrivileges("read-histories"), "right-to-see"),
        new Case(
            it -> it.lacksPrivileges("promote", "set-primary-conninfo", "watch"),
            "watched-only",
            "right-to-see"),
        new Case(
            it -> {
              Answers servers = new Answers(asynchronousCluster());
              List.of("alpha", "beta", "gamma")
                  .forEach(node -> servers.set(node, "synchronous_standby_names", ""));
              return servers;
            },
            "loss-not-allowed",
            "region-loses-data"),
        new Case(
            it -> it.set("alpha", "max_connections", "200").set("gamma", "max_connections", "200"),
            "limits-below-primary beta"),
        new Case(
            it -> it.set("beta", "max_connections", "200"),
            "limits-above-others alpha",
            "limits-above-others gamma"),
        new Case(
            it ->
                it.set("beta", "primary_slot_name", "standby")
                    .set("gamma", "primary_slot_name", "standby"),
            "shared-slot gamma"),
        new Case(
            it -> it.addFact("alpha", Kind.UNLOGGED, "shop", "public.baskets", ""),
            "unlogged-tables beta",
            "unlogged-tables gamma"),
        new Case(
            it ->
                it.removeFacts("beta", Kind.REPLAY)
                    .addFact("beta", Kind.REPLAY, "RecoveryPause", "paused", ""),
            "replay-paused beta",
            "commits-would-wait"),
        new Case(
            it ->
                it.set("beta", "recovery_target_time", "2026-12-01 08:00:00+00")
                    .removeFacts("beta", Kind.REPLAY)
                    .addFact("beta", Kind.REPLAY, "RecoveryPause", "paused", ""),
            "recovery-target beta",
            "commits-would-wait"),
        new Case(
            it ->
                it.lacksPrivileges("keep-slots", "set-primary-slot-name")
                    .set("beta", "primary_slot_name", "beta")
                    .addFact("alpha", Kind.SLOT, "beta", "", ""),
            "slots-missing-synchronous gamma"),
        new Case(
            it ->
                it.lacksPrivileges("keep-slots")
                    .set("beta", "primary_slot_name", "beta")
                    .addFact("alpha", Kind.SLOT, "beta", "", ""),
            "slots-missing gamma"),
        new Case(
            it ->
                it.lacksPrivileges("keep-slots")
                    .set("beta", "primary_slot_name", "beta")
                    .addFact("gamma", Kind.SLOT, "beta", "keeps nothing", ""),
            "slots-missing gamma"),
        new Case(
            it ->
                it.addFact("beta", Kind.CHECKS_HOST, "", "", "")
                    .addFact("gamma", Kind.OTHER_HOST, "gamma", "", ""),
            "not-followed-synchronous gamma"),
        new Case(
            it ->
                lossTolerant(FailureResponse.FAIL_OVER)
                    .addFact("beta", Kind.NO_REPLICATION_ENTRY, "", "", ""),
            "not-followed beta",
            "region-loses-data"),
        new Case(
            it -> it.addFact("beta", Kind.MISSING_PROGRAM, "restore_command", "/opt/fetch", ""),
            "restore-command-missing beta",
            "loss-not-allowed"),
        new Case(
            it -> it.addFact("beta", Kind.MISSING_PROGRAM, "recovery_end_command", "/opt/tell", ""),
            "end-command-missing beta"),
        new Case(
            it -> it.removeFacts("beta", Kind.RECEIVER).removeFacts("gamma", Kind.RECEIVER),
            "no-witness",
            "commits-would-wait",
            "no-wal beta",
            "no-wal gamma"),
        new Case(
            it -> it.addFact("beta", Kind.FATAL_COMMAND, "restore_command", "", ""),
            "command-ends-standby beta"),
        new Case(
            it ->
                it.addFact("beta", Kind.FATAL_COMMAND, "restore_command", "", "")
                    .addFact("gamma", Kind.FATAL_COMMAND, "restore_command", "", ""),
            "command-ends-standby"),
        new Case(
            it -> it.connected(TestClients.SHOP).hba("beta", "host wiki all all md5"),
            "clients-refused beta"),
        new Case(
            it -> it.connected(TestClients.BARMAN).hba("beta", "host all all all md5"),
            "consumer-refused beta"),
        new Case(
            it -> it.remembers(TestClients.SHOP, TrackedDependent.DependentStatus.LOCKED_OUT),
            "application-locked-out"),
        new Case(
            it ->
                it.remembers(TestClients.SHOP, TrackedDependent.DependentStatus.IDLE)
                    .hba("alpha", "host wiki all all md5"),
            "idle-application-refused"),
        new Case(
            it -> it.remembers(TestClients.HAPROXY, TrackedDependent.DependentStatus.LOST),
            "load-balancer-lost"),
        new Case(
            it -> it.remembers(TestClients.BARMAN, TrackedDependent.DependentStatus.LOST),
            "consumer-lost"),
        new Case(
            it ->
                it.addFact(
                    "beta",
                    Kind.SLOT_RETENTION,
                    "old",
                    Long.toString(-Policy.DEFAULT.slotLimitBytes()),
                    ""),
            "slot-retains-wal beta"),
        new Case(
            it ->
                it.addFact("alpha", Kind.SLOT, "barman", "", "used")
                    .addFact("alpha", Kind.SLOT, "gamma", "", "used")
                    .addFact("alpha", Kind.SLOT, "old", "", "")
                    .set("gamma", "primary_slot_name", "gamma")
                    .addFact("gamma", Kind.SLOT, "barman", "", ""),
            "other-slot-stays beta"),
        new Case(
            it ->
                it.addFact("alpha", Kind.LOCALES, "2.27", "", "")
                    .addFact("beta", Kind.LOCALES, "2.36", "", "")
                    .addFact("gamma", Kind.LOCALES, "2.27", "", ""),
            "other-locales beta",
            "synchronous-not-promotable beta"),
        new Case(
            it -> it.refusesConnection("beta", "28P01").refusesConnection("gamma", "28P01"),
            "nobody-left",
            "password-refused beta",
            "password-refused gamma"),
        new Case(it -> new Answers(TestCluster.healthy().paused()), "refused-by-rule"),
        // A standby that needs approval is still fit for a requested promotion.
        new Case(
            _ ->
                new Answers(TestCluster.healthy().manual("gamma"))
                    .set("beta", "recovery_target_name", "backup"),
            "recovery-target beta"),
        new Case(
            _ -> new Answers(TestCluster.healthy().manual("beta").manual("gamma")),
            "needs-approval"),
        new Case(
            it -> new Answers(TestCluster.healthy().automaticFailover(false)),
            "automatic-failover-off"),
        new Case(
            it -> it.addFact("alpha", Kind.SUBSCRIPTION, "feed", "shop", ""), "subscription alpha"),
        new Case(
            it ->
                it.lacksPrivileges("end-sessions-of-superusers")
                    .addFact("alpha", Kind.SUPERUSER_SESSION, "postgres", "agent", "4711"),
            "superuser-session alpha"),
        new Case(
            _ -> new Answers(healthyWithExemption("ROLE app")),
            "does-not-wait alpha",
            "silence-waits",
            "region-prevents-failover"),
        new Case(
            _ -> new Answers(healthyWithExemption("SUBSCRIPTION feed")),
            "does-not-wait alpha",
            "loss-not-allowed"),
        new Case(it -> it.removeFacts("beta", Kind.RECEIVER), "no-wal beta"),
        new Case(
            it ->
                it.removeFacts("beta", Kind.RECEIVER)
                    .addFact("beta", Kind.RECEIVER, "beta", "gamma", "5432"),
            "cascaded beta",
            "witness-by-cascade gamma"),
        new Case(ReadinessTableTest::cascadedOnDebian, "witness-by-cascade gamma", "cascaded beta"),
        new Case(it -> it.set("beta", "recovery_min_apply_delay", "60000"), "delayed beta"),
        new Case(
            it ->
                it.removeFacts("beta", Kind.REPLAY)
                    .addFact("beta", Kind.REPLAY, "relation", "", "sessions"),
            "replay-held-up beta"),
        new Case(
            it ->
                it.removeFacts("beta", Kind.REPLAY)
                    .addFact("beta", Kind.REPLAY, "relation", "", "superuser"),
            "replay-held-by-superuser",
            "replay-held-up beta"),
        new Case(
            it ->
                it.set("beta", "primary_slot_name", "beta")
                    .addFact("alpha", Kind.SLOT, "beta", "", "")
                    .set("gamma", "max_replication_slots", "0"),
            "slots-missing gamma"),
        new Case(
            it ->
                lossTolerant(FailureResponse.FAIL_OVER)
                    .lacksPrivileges("keep-slots")
                    .set("beta", "primary_slot_name", "beta"),
            "slots-missing gamma",
            "region-loses-data"),
        new Case(
            it -> it.addFact("gamma", Kind.PASSWORD_LINE, "alpha", "5432", ""),
            "no-password-line gamma",
            "commits-would-wait"),
        new Case(
            it ->
                it.addFact("beta", Kind.PASSWORD_LINE, "gamma", "5432", "")
                    .addFact("beta", Kind.PASSWORD_LINE, "*", "5433", ""),
            "no-password-line beta"),
        new Case(
            it ->
                withStandbyAddresses(it, "10.0.1.3")
                    .hba("beta", "host replication all 10.0.0.0 255.255.255.0 md5"),
            "standby-refused beta"),
        new Case(
            it -> it.set("beta", "recovery_target_timeline", "current"), "timeline-fixed beta"),
        new Case(
            it -> it.set("gamma", "recovery_target_timeline", "3"),
            "timeline-fixed gamma",
            "commits-would-wait"),
        new Case(
            it -> it.addFact("beta", Kind.UNREADABLE_UPSTREAM, "cannot be read", "", ""),
            "upstream-unreadable beta",
            "loss-not-allowed"),
        new Case(it -> it.set("alpha", "data_checksums", "off"), "no-rewind alpha"),
        new Case(it -> it.set("beta", "full_page_writes", "off"), "no-rewind-from beta"),
        new Case(it -> it.set("beta", "wal_keep_size", "0"), "wal-not-retained"),
        new Case(
            it -> it.set("beta", "wal_keep_size", "64").set("beta", "max_wal_size", "1024"),
            "wal-retention-low"),
        new Case(it -> it.addFact("beta", Kind.HBA_ERROR, "line 1", "", ""), "hba-invalid beta"),
        new Case(
            _ ->
                new Answers(TestCluster.healthy().withNode("delta").receivesNothing("delta", 1000))
                    .rejoinFails("delta"),
            "rejoin-failed delta"),
        new Case(
            _ -> new Answers(TestCluster.healthy().withNode("delta").foreignStandby("delta", 1000)),
            "standby-diverged delta"),
        new Case(
            _ -> new Answers(TestCluster.healthy().withVerification(Verification.STALLED)),
            "primary-unverified"),
        new Case(
            it ->
                it.removeFacts("beta", Kind.RECEIVER)
                    .addFact("beta", Kind.POSITION, "1000", "", "")
                    .addFact("alpha", Kind.OLDEST_WAL, "1001", "", ""),
            "wal-gone beta",
            "no-wal beta"),
        new Case(
            it -> it.addFact("alpha", Kind.UNHELD_ROLE, "ROLE batch", "ALTER ROLE batch RESET", ""),
            "unheld-role alpha"),
        new Case(
            it -> it.addFact("alpha", Kind.LOOSE_ROLE, "ROLE batch", "ALTER ROLE batch RESET", ""),
            "may-insist alpha"),
        new Case(
            it -> it.addFact("beta", Kind.CERTIFICATE, "2027-01-01", "", ""),
            "certificate-ends beta"),
        new Case(
            it -> it.addFact("beta", Kind.CERTIFICATE, "2020-01-01", "", "expired"),
            "certificate-ends beta"),
        new Case(
            it ->
                it.addFact("beta", Kind.CERTIFICATE, "2020-01-01", "", "expired")
                    .addFact("gamma", Kind.CHECKS_CERTIFICATE, "", "", ""),
            "certificate-expired",
            "certificate-ends beta"),
        new Case(it -> it.replayBacklog("beta", null), "replay-backlog beta"),
        new Case(Answers::withoutRejoinCommand, "no-rejoin-command"),
        new Case(it -> it.addFact("beta", Kind.PGPOOL, "the role pgpool", "", ""), "pgpool"),
        new Case(
            it ->
                new Answers(
                        new TestCluster()
                            .withReceiverName("beta", "db2")
                            .standbyNames("ANY 1 (alpha, db2, gamma)")
                            .allStream())
                    .rejoiningWithoutNames(),
            "rejoins-uncounted beta"),
        new Case(
            it -> it.controlRegion(it.cluster.node("alpha").region()), "control-database-beside"),
        new Case(it -> it.rejectingAnotherInstance("beta"), "instance-not-admitted beta"),
        new Case(
            it -> {
              it.cluster.regionOrder(it.cluster.node("beta").region()).failbackMode("ask");
              return it;
            },
            "away-from-home beta"),
        new Case(
            it -> it.set("beta", "synchronous_standby_names", ""), "less-protected-after beta"),
        new Case(
            it -> it.set("alpha", "synchronous_standby_names", ""),
            "waits-no-more alpha",
            "region-loses-data"),
        new Case(
            it ->
                it.set("alpha", "archive_mode", "on")
                    .set("alpha", "archive_command", "true")
                    .set("beta", "archive_mode", "on")
                    .set("beta", "archive_library", "true"),
            "less-kept-after gamma",
            "settings-differ beta"),
        new Case(it -> it.set("beta", "timezone", "Asia/Tokyo"), "settings-differ beta"),
        new Case(it -> it.expects(Safeguard.ARCHIVING), "archiving-stopped alpha"),
        new Case(
            it ->
                it.expects(Safeguard.FAILOVER)
                    .withMarker("alpha", Answers.OTHER_INSTALLATION, 1, 1),
            "protection-lost",
            "held-elsewhere"),
        new Case(
            it -> it.set("alpha", "wal_level", "logical").set("beta", "wal_level", "logical"),
            "less-kept-after gamma"),
        new Case(
            it -> it.set("beta", "synchronous_standby_names", "ANY 2 (alpha, beta, gamma)"),
            "commits-would-wait"),
        new Case(it -> it.removeFacts("alpha", Kind.SENDER), "commits-wait alpha"),
        new Case(
            it ->
                it.removeFacts("beta", Kind.RECEIVER)
                    .addFact("beta", Kind.RECEIVER, "be_ta", "alpha", "5432")
                    .addFact("alpha", Kind.SENDER, "be_ta", "streaming", ""),
            "other-name beta"),
        new Case(
            it ->
                it.set(
                    "alpha", "synchronous_standby_names", "ANY 1 (\"alpha\", \"beta\", \"gone\")"),
            "other-nodes alpha"),
        new Case(
            _ ->
                new Answers(
                        new TestCluster()
                            .withoutNodes("gamma")
                            .writes("alpha", 1000)
                            .streams("beta", 1000))
                    .set(
                        "alpha",
                        "synchronous_standby_names",
                        "ANY 1 (\"alpha\", \"beta\", \"gamma\")"),
            "too-few-nodes alpha",
            "loss-not-allowed",
            "region-blocks-commits"),
        new Case(
            it -> it.set("alpha", "default_transaction_read_only", "on", "user"),
            "read-only-role alpha"),
        new Case(
            _ -> lossTolerant(FailureResponse.ALERT),
            "silence-waits",
            "region-loses-data",
            "region-prevents-failover"),
        new Case(it -> it.set("beta", "restore_command", "true"), "archive-first beta"),
        new Case(it -> it.addFact("alpha", Kind.LOST_SLOT, "beta", "lost", ""), "lost-slot alpha"),
        new Case(it -> it.addFact("beta", Kind.XMIN_SLOT, "gamma", "730", ""), "xmin-slot beta"),
        new Case(
            it ->
                it.addFact("alpha", Kind.LOGICAL_SLOT, "cdc", "shop", "")
                    .addFact("beta", Kind.LOGICAL_SLOT, "cdc", "shop", "ready"),
            "logical-slot-stays gamma"),
        new Case(
            LogicalSlotLossTest::withSlot, "logical-slot-loss beta", "logical-slot-loss gamma"),
        new Case(
            it -> SynchronizedSlotChecksTest.withConsumer(it, "gone"),
            "logical-consumers-blocked alpha"),
        new Case(
            SynchronizedSlotChecksTest::withSynchronizedSlot, "logical-consumers-unprotected beta"),
        new Case(
            it ->
                it.set("beta", "synchronized_standby_slots", "beta, gamma")
                    .addFact("beta", Kind.SLOT, "gamma", "", ""),
            "subscribers-would-wait beta"),
        new Case(
            it ->
                it.set("beta", "synchronized_standby_slots", "\"beta\",gamma")
                    .set("beta", "primary_slot_name", "beta")
                    .addFact("beta", Kind.SLOT, "beta", "", "")
                    .addFact("beta", Kind.SLOT, "gamma", "", "")
                    .addFact("gamma", Kind.SLOT, "beta", "", ""),
            "subscribers-would-wait beta"),
        new Case(
            it ->
                it.lacksPrivileges("end-sessions-of-superusers")
                    .set("beta", "sync_replication_slots", "on"),
            "slot-sync-waits beta"),
        new Case(
            it -> it.addFact("alpha", Kind.PREPARED, "tx-1", "shop", ""),
            "prepared-transaction alpha"),
        new Case(
            it -> it.addFact("beta", Kind.ARCHIVE_FAILURE, "0001", "yesterday", ""),
            "archiving-fails beta"),
        new Case(
            it -> it.addFact("alpha", Kind.ARCHIVE_DELAY, "0001", "yesterday", ""),
            "archiving-stalled alpha"),
        new Case(it -> it.archiveGap(BackfillMethod.COMMAND), "archive-gap alpha"),
        new Case(it -> it.archiveGap(BackfillMethod.NONE), "archive-gap-permanent alpha"));
  }

  /** All call themselves 15/main, and beta names its upstream otherwise than the inventory. */
  private static Answers withStandbyAddresses(Answers it, String gammaAddress) {
    return it.connected(
        TestClients.stream("beta", "", "10.0.0.2"), TestClients.stream("gamma", "", gammaAddress));
  }

  /**
   * The first matching line decides. A line that only the server can evaluate is assumed to match.
   */
  @ParameterizedTest
  @CsvSource({
    "10.0.1.3,  10.0.1.0,      255.255.255.0,   md5, false",
    "10.0.1.3,  10.0.1.2,      255.255.255.255, md5, true",
    "10.0.1.3,  all,           '',              md5, false",
    "10.0.1.3,  all,           '',              '',  true",
    "10.0.1.3,  samenet,       '',              md5, false",
    "10.0.1.3,  db3.example,   '',              md5, false",
    "10.0.1.3,  fd00::,        ffff::,          md5, true",
    "fd00::3,   fd00::,        ffff::,          md5, false",
    "127.0.0.1, 10.0.1.2,      255.255.255.255, md5, false",
    "'',        10.0.1.2,      255.255.255.255, md5, false"
  })
  void reportsStandbyWithoutMatchingHbaEntry(
      String gammaAddress, String address, String netmask, String method, boolean refused) {
    Answers servers =
        withStandbyAddresses(new Answers(TestCluster.healthy()), gammaAddress)
            .hba(
                "beta",
                "host replication all %s %s %s; host replication all 10.9.0.0 255.255.0.0 md5"
                    .formatted(address, netmask, method.isEmpty() ? "reject" : method));

    assertThat(servers.readiness().findings())
        .extracting(Finding::check)
        .satisfies(it -> assertThat(it.contains("standby-refused")).isEqualTo(refused));
  }

  private static Answers cascadedOnDebian(Answers servers) {
    for (String node : List.of("beta", "gamma")) {
      servers
          .removeFacts(node, Kind.RECEIVER)
          .addFact(node, Kind.RECEIVER, "15/main", "db-" + node, "5432");
    }
    return servers
        .set("alpha", "synchronous_standby_names", "ANY 1 (\"15/main\")")
        .set("beta", "synchronous_standby_names", "ANY 1 (\"15/main\")")
        .set("gamma", "synchronous_standby_names", "ANY 1 (\"15/main\")")
        .removeFacts("alpha", Kind.SENDER)
        .addFact("alpha", Kind.SENDER, "15/main", "streaming", "")
        .addFact("gamma", Kind.SENDER, "15/main", "streaming", "");
  }

  @Test
  void healthyClusterHasNoFindings() {
    assertThat(healthy().findings()).isEmpty();
    assertThat(healthy().readiness().ready()).isTrue();
    assertThat(healthy().readiness().needsOperator()).isFalse();
  }

  /** The cases above run every check, so a check that reads an unqueried setting fails there. */
  @Test
  void readingUnqueriedSettingThrows() {
    ServerInspection server = healthy().ownership().servers().getFirst();

    assertThatThrownBy(() -> server.setting("work_mem"))
        .hasMessageContaining("work_mem is not queried");
  }

  @Test
  void slotSyncWorkerIsNoFindingWithSuperuserOrPatchedPostgres() {
    Answers superuserServers = healthy().set("beta", "sync_replication_slots", "on");
    assertThat(superuserServers.findings()).isEmpty();

    for (String version : List.of("170010", "180004")) {
      assertThat(
              superuserServers
                  .lacksPrivileges("end-sessions-of-superusers")
                  .removeFacts("beta", Kind.SERVER)
                  .addFact("beta", Kind.SERVER, "standby", version, "failover")
                  .findings())
          .isEmpty();
    }
  }

  @ParameterizedTest
  @MethodSource("cases")
  void eachCheckDetectsItsCondition(Case testCase) {
    assertThat(testCase.change().apply(healthy()).findings())
        .containsExactlyInAnyOrder(testCase.found());
  }

  @Test
  void ignoresTheFailedRejoinOfAStreamingNode() {
    assertThat(healthy().rejoinFails("beta").findings()).isEmpty();
  }

  @Test
  void everyCheckHasATestCase() {
    assertThat(cases().map(Case::checkId).distinct())
        .containsExactlyInAnyOrderElementsOf(
            ReadinessTable.CHECKS.stream().map(ReadinessCheck::id).toList());
  }

  /**
   * An unfilled placeholder would be shown to users. Only the host placeholder is left for them to
   * fill.
   */
  @ParameterizedTest
  @MethodSource("cases")
  void findingsAreCompleteSentences(Case testCase) {
    assertThat(testCase.change().apply(healthy()).readiness().findings())
        .allSatisfy(finding ->
            assertThat(
                    (finding.consequence() + finding.remedy() + finding.statement())
                        .replace("{host}", ""))
                .doesNotContain("{", "}"));
  }

  /**
   * A finding that blocks a standby is listed with those of other standbys, so it starts with the
   * name.
   */
  @ParameterizedTest
  @MethodSource("cases")
  void blockingFindingsStartWithNodeName(Case testCase) {
    assertThat(testCase.change().apply(healthy()).readiness().findings())
        .filteredOn(it -> it.severity().forbidsFailover() || it.severity().forbidsSwitchover())
        .filteredOn(it -> it.node() != null)
        .allSatisfy(it -> assertThat(it.consequence()).startsWith(it.node() + " ").endsWith("."));
  }

  /** Names that let anybody confirm a commit prove no more than none. */
  @Test
  void wildcardQuorumCannotFenceUnresponsivePrimary() {
    TestCluster cluster = new TestCluster().standbyNames("*").allStream();
    Answers servers = new Answers(cluster.maxLossBytes(1000));

    assertThat(servers.readiness().findings())
        .extracting(Finding::consequence)
        .hasSize(2)
        .allSatisfy(it -> assertThat(it).contains("matches any receiver"))
        .first(InstanceOfAssertFactories.STRING)
        .contains(
            "because it may still be serving clients: synchronous_standby_names matches any"
                + " receiver");
  }

  /** The commits that beta confirmed cannot be determined, and gamma alone proves nothing. */
  @Test
  void undetachableStandbyPreventsProvingZeroDataLoss() {
    Answers servers = healthy().set("beta", "allow_alter_system", "off");
    Readiness readiness = servers.readiness();

    assertThat(readiness.ready()).isFalse();
    assertThat(readiness.needsOperator()).isTrue();
    assertThat(readiness.standbyBlocker(servers.cluster.node("beta"), Severity::forbidsSwitchover))
        .isPresent();
    assertThat(readiness.standbyBlocker(servers.cluster.node("gamma"), Severity::forbidsSwitchover))
        .isEmpty();
  }

  @Test
  void undetachableStandbyIsNeverPromoted() {
    assertThat(ReadinessTable.CHECKS)
        .filteredOn(row -> row.has(Condition.Trait.PREVENTS_DETACH))
        .hasSizeGreaterThan(1)
        .allSatisfy(row -> assertThat(row.severity()).isEqualTo(Severity.FORBIDS_BOTH));
  }

  @Test
  void reportsNoCandidateWhenNoStandbyCanBeDetached() {
    Answers servers =
        healthy()
            .addFact("beta", Kind.UNREADABLE_UPSTREAM, "cannot be read", "", "")
            .addFact("gamma", Kind.UNREADABLE_UPSTREAM, "cannot be read", "", "");

    assertThat(servers.findings())
        .containsExactlyInAnyOrder(
            "nobody-left", "upstream-unreadable beta", "upstream-unreadable gamma");
  }

  @Test
  void clusterStaysReadyWhenOneOfTwoStandbysIsBlocked() {
    Readiness readiness =
        healthy()
            .set("alpha", "max_connections", "200")
            .set("gamma", "max_connections", "200")
            .readiness();

    assertThat(readiness.ready()).isTrue();
    assertThat(readiness.needsOperator()).isTrue();
  }

  /**
   * In a failover the primary is already dead. The failover only needs to know that it cannot be
   * fenced.
   */
  @Test
  void primaryRejectingConnectionsBlocksOnlySwitchover() {
    Readiness readiness = healthy().refusesConnection("alpha", "28P01").readiness();

    assertThat(readiness.ready()).isTrue();
    assertThat(readiness.clusterBlockers(Severity::forbidsSwitchover))
        .extracting(Finding::check)
        .containsExactly("password-refused");
  }

  /** A user needs to see the other blockers before enabling automatic failover. */
  @Test
  void reportsOtherBlockersWhileAutomaticFailoverIsOff() {
    Answers servers = new Answers(asynchronousCluster().automaticFailover(false));
    List.of("alpha", "beta", "gamma")
        .forEach(node -> servers.set(node, "synchronous_standby_names", ""));

    assertThat(servers.findings())
        .containsExactlyInAnyOrder(
            "loss-not-allowed", "automatic-failover-off", "region-loses-data");
  }

  /** A standby that does not verify the certificate's host name can stream from any host. */
  @Test
  void certificateHostMismatchMattersOnlyWithVerification() {
    assertThat(healthy().addFact("gamma", Kind.OTHER_HOST, "gamma", "", "").findings()).isEmpty();
  }

  @Test
  void suggestedSynchronizedSlotsKeepValidEntries() {
    assertThat(
            healthy()
                .set("beta", "synchronized_standby_slots", "alpha, beta, gamma")
                .addFact("beta", Kind.SLOT, "alpha", "", "")
                .addFact("beta", Kind.SLOT, "gamma", "", "")
                .readiness()
                .findings())
        .extracting(Finding::statement)
        .containsExactly(
            "ALTER SYSTEM SET synchronized_standby_slots = 'alpha, gamma';\n"
                + "SELECT pg_reload_conf();");
  }

  /** A delayed standby is meant to be one. */
  @Test
  void delayedStandbyNeedsNoOperator() {
    assertThat(healthy().set("beta", "recovery_min_apply_delay", "60000").readiness())
        .satisfies(readiness -> assertThat(readiness.needsOperator()).isFalse());
  }

  /** Resuming it would shut it down. */
  @Test
  void replayPausedByTooLowParameterIsAttributedToParameter() {
    assertThat(
            healthy()
                .set("alpha", "max_connections", "200")
                .removeFacts("beta", Kind.REPLAY)
                .addFact("beta", Kind.REPLAY, "RecoveryPause", "paused", "")
                .findings())
        .contains("limits-below-primary beta")
        .doesNotContain("replay-paused beta");
  }

  @Test
  void mergesFindingsOfSameCheckPerNode() {
    Finding finding =
        healthy()
            .addFact("alpha", Kind.SUBSCRIPTION, "feed", "shop", "ALTER SUBSCRIPTION feed DISABLE")
            .addFact("alpha", Kind.SUBSCRIPTION, "pglogical 77", "mart", "SELECT disable()")
            .readiness()
            .findings()
            .getFirst();

    assertThat(finding.consequence()).contains("feed in database shop, pglogical 77 in");
    assertThat(finding.statement())
        .isEqualTo("ALTER SUBSCRIPTION feed DISABLE;\nSELECT disable();");
  }

  @Test
  void listsChecksThatCouldNotRun() {
    assertThat(healthy().readiness().unverified()).isEmpty();

    Readiness readiness =
        healthy()
            .refusesConnection("gamma", "08001")
            .addFact("alpha", Kind.UNVERIFIED, "WAL_FILES", "denied", "GRANT x")
            .addFact("beta", Kind.UNVERIFIED, "HBA_RULES", "no file", "")
            .clientProblem(Cause.ADDRESS_UNVERIFIED)
            .hostCheck("beta", HostCheck.Subject.SPACE, "", HostCheck.Status.UNVERIFIED)
            .readiness();

    assertThat(readiness.unverified())
        .extracting(Finding::check)
        .containsExactly(
            "server-checks", "privileged-checks", "query-checks", "route-checks", "host-checks");
    assertThat(readiness.unverified().getLast().consequence())
        .isEqualTo("Not checked on beta: free space (a detail).");
  }

  @Test
  void failedQueryOfBlockingCheckIsNotReadyButBlocksNoOperation() {
    Readiness readiness =
        healthy().addFact("beta", Kind.FAILED_QUERY, "ALTER_SYSTEM_TEST", "error", "").readiness();

    assertThat(readiness.ready()).isFalse();
    assertThat(readiness.blockers().getFirst().consequence())
        .endsWith("alter-system-fails on beta (error).");
    assertThat(readiness.findings()).isEqualTo(healthy().readiness().findings());

    Readiness advice =
        healthy().addFact("beta", Kind.FAILED_QUERY, "COLLATIONS", "error", "").readiness();
    assertThat(advice.ready()).isTrue();
    assertThat(advice.unverified()).extracting(Finding::check).containsExactly("query-checks");
  }

  @Test
  void monitorOnlyClusterListsOnlyUnverifiedChecksThatApply() {
    Readiness readiness =
        healthy()
            .lacksPrivileges("promote", "set-primary-conninfo")
            .addFact("alpha", Kind.UNVERIFIED, "ALTER_SYSTEM_TEST", "denied", "GRANT x")
            .addFact("alpha", Kind.UNVERIFIED, "UNLOGGED_TABLES", "denied", "GRANT x")
            .readiness();

    assertThat(readiness.unverified())
        .extracting(Finding::consequence)
        .containsExactly("Not verified: unlogged-tables on alpha (denied).");
  }

  @Test
  void failedHostCheckNeedsAnOperator() {
    assertThat(healthy().hostFails(HostCheck.Subject.ACCESS, "").readiness().needsOperator())
        .isTrue();
  }

  @Test
  void suggestedSqlTreatsAPlaceholderInANameAsText() {
    Readiness readiness =
        healthy().addFact("alpha", Kind.PREPARED, "{value}$1", "'; SELECT '", "").readiness();

    assertThat(readiness.findings())
        .extracting(Finding::statement)
        .containsExactly("ROLLBACK PREPARED '{value}$1';");
  }
}
