package org.failoverdashboard.web.checklist;

import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Function;
import java.util.stream.Stream;
import org.failoverdashboard.alerting.api.NotificationChannel;
import org.failoverdashboard.common.GroupStatus;
import org.failoverdashboard.core.api.Finding;
import org.failoverdashboard.web.operations.ReadinessResource.ReadinessItem;
import org.jspecify.annotations.Nullable;

/** Decides which items of the production checklist are done. */
final class ChecklistRules {
  private static final Duration MAX_BACKUP_AGE = Duration.ofDays(2);
  private static final Duration MAX_SCRAPE_AGE = Duration.ofMinutes(10);
  private static final int REDUNDANT_INSTANCES = 3;

  /** What the operator must check, because Failover Dashboard cannot observe it. */
  static final String NOT_CHECKED =
      "Check these yourself: the firewall, a separate copy of the encryption key, and the backups of your clusters.";

  /**
   * @param instances the number of running instances
   * @param accounts whether any user but the built-in admin can sign in
   */
  record InstallationFacts(
      @Nullable GroupStatus group,
      int instances,
      boolean ownCertificate,
      String nodesTls,
      boolean publicUrl,
      boolean accounts,
      List<NotificationChannel> channels,
      List<String> untestedChannels,
      @Nullable Instant lastScrape,
      @Nullable Instant lastBackup) {
    boolean isRedundant() {
      return group != null || instances >= REDUNDANT_INSTANCES;
    }
  }

  /**
   * @param routeDeclared whether the cluster has a client address, a pooler or a DNS name
   * @param routeProblem why a declared route is not confirmed
   */
  record ClusterFacts(
      ReadinessItem readiness,
      int requiredVotes,
      boolean routeDeclared,
      @Nullable String routeProblem,
      boolean archives,
      @Nullable Instant lastDrill) {}

  private final @Nullable String cluster;

  private ChecklistRules(@Nullable String cluster) {
    this.cluster = cluster;
  }

  static List<ChecklistItem> ofInstallation(InstallationFacts facts, Instant now) {
    ChecklistRules rules = new ChecklistRules(null);
    return List.of(
        rules.redundancy(facts),
        facts.ownCertificate()
            ? rules.done("https", "HTTPS uses your certificate.")
            : rules.open(
                "https",
                "HTTPS uses a self-signed certificate.",
                "Set FAILOVER_HTTPS_CERTIFICATE_FILE and FAILOVER_HTTPS_KEY_FILE, and restart."),
        facts.nodesTls().equalsIgnoreCase("verify-full")
            ? rules.done("node-tls", "The certificates of the nodes are verified.")
            : rules.open(
                "node-tls",
                "The certificates of the nodes are not verified against their names.",
                "Set FAILOVER_NODES_TLS=verify-full and FAILOVER_NODES_CA_FILE, and restart."),
        facts.publicUrl()
            ? rules.done("public-url", "Notifications link to the dashboard.")
            : rules.open(
                "public-url",
                "Notifications have no link to the dashboard.",
                "Set FAILOVER_PUBLIC_URL, and restart."),
        rules.notifications(facts.channels(), facts.untestedChannels()),
        isRecent(facts.lastBackup(), MAX_BACKUP_AGE, now)
            ? rules.done("backup", "A backup was verified in the last two days.")
            : rules.open(
                "backup",
                "No backup of the control database was verified in the last two days.",
                "Run 'sudo systemctl enable --now failover-dashboard-backup.timer', or schedule 'failover backup FILE' daily."),
        facts.accounts()
            ? rules.done("accounts", "Users have their own accounts.")
            : rules.open(
                "accounts",
                "Only admin can sign in, so the audit log cannot name users.",
                "Add users on the Access page, or set up OpenID Connect or LDAP."),
        isRecent(facts.lastScrape(), MAX_SCRAPE_AGE, now)
            ? rules.done("prometheus", "The metrics of this instance are collected.")
            : rules.open(
                "prometheus",
                "The metrics of this instance were not read in the last ten minutes.",
                "Let Prometheus scrape /metrics on every instance. 'sudo failover passwords' prints its password."));
  }

  static List<ChecklistItem> ofCluster(ClusterFacts facts, boolean redundant) {
    String name = facts.readiness().cluster();
    ChecklistRules rules = new ChecklistRules(name);
    List<ChecklistItem> items = new ArrayList<>(List.of(rules.protection(facts.readiness())));
    items.add(
        facts.requiredVotes() > 1 || !redundant
            ? rules.done("quorum", "The quorum suits the number of instances.")
            : rules.open(
                "quorum",
                "One instance alone can confirm a failure.",
                "Run 'failover policy set %s observers_required=2'.".formatted(name)));
    items.add(rules.clients(facts));
    items.add(
        facts.archives()
            ? rules.done("wal-archive", "WAL archiving is configured.")
            : rules.open(
                "wal-archive",
                "No node archives WAL, so there is no point-in-time recovery.",
                "Set archive_mode and archive_command on every node."));
    items.add(
        facts.lastDrill() != null
            ? rules.done("drill", "A drill or switchover has succeeded.")
            : rules.open(
                "drill",
                "No drill or switchover has succeeded yet.",
                "With the applications connected, run 'failover setup HOST --drill on'."));
    return items;
  }

  private ChecklistItem redundancy(InstallationFacts facts) {
    GroupStatus group = facts.group();
    if (group == null) {
      return facts.isRedundant()
          ? done(
              "redundancy",
              facts.instances()
                  + " instances run. The redundancy of your control database is not verified.")
          : open(
              "redundancy",
              "Fewer than three instances run, so the loss of one region can prevent a failover.",
              "Run 'failover group create', and join two more hosts.");
    }
    return group.tolerant() && group.warnings().isEmpty()
        ? done("redundancy", "The group survives the loss of any one member.")
        : open(
            "redundancy",
            group.tolerant() ? String.join(" ", group.warnings()) : group.summary(),
            "Run 'sudo failover group status' on a member, and fix what it lists.");
  }

  private ChecklistItem notifications(List<NotificationChannel> channels, List<String> untested) {
    if (channels.isEmpty()) {
      return open(
          "notifications",
          "There is no notification channel.",
          "Run 'failover setup HOST --alert-url URL', or add a channel under Alerts.");
    }
    return channels.stream()
        .filter(it -> untested.contains(it.name()) || it.failures() > 0)
        .findFirst()
        .map(it ->
            open(
                "notifications",
                "The channel %s %s."
                    .formatted(
                        it.name(),
                        it.failures() > 0
                            ? "failed its last delivery"
                            : "has delivered nothing yet"),
                "Under Alerts, Alert settings, select Send test notification."))
        .orElseGet(
            () -> done("notifications", "Every channel has delivered its last notification."));
  }

  private ChecklistItem protection(ReadinessItem readiness) {
    Stream<String> problems =
        Stream.of(
                Stream.of(readiness.verdict().reason())
                    .filter(_ -> !Boolean.TRUE.equals(readiness.ready())),
                readiness.findings().stream()
                    .filter(_ -> readiness.needsAction())
                    .map(Finding::consequence),
                readiness.unverified().stream().map(Finding::consequence),
                readiness.coverage().stream()
                    .filter(it -> !it.automatic() || !it.verified())
                    .map(it -> it.failure() + ": " + it.recovery() + "."))
            .flatMap(Function.identity());
    return problems
        .findFirst()
        .map(problem ->
            open(
                "protection",
                problem,
                "Run 'failover readiness %s', and apply its fixes.".formatted(cluster)))
        .orElseGet(
            () -> done("protection", "A crash, a lost host and a lost region would fail over."));
  }

  private ChecklistItem clients(ClusterFacts facts) {
    if (!facts.routeDeclared()) {
      return open(
          "clients",
          "No client address is declared, so the route of the applications is not checked.",
          "Run 'failover haproxy --install HOSTS', then 'failover setup HOST --client-address NAME'.");
    }
    String problem = facts.routeProblem();
    return problem == null
        ? done("clients", "The route of the applications leads to the primary.")
        : open("clients", problem, "The cluster's Clients tab shows the cause.");
  }

  private static boolean isRecent(@Nullable Instant at, Duration maxAge, Instant now) {
    return at != null && at.isAfter(now.minus(maxAge));
  }

  private ChecklistItem done(String id, String finding) {
    return new ChecklistItem(id, cluster, true, finding, null);
  }

  private ChecklistItem open(String id, String finding, String fix) {
    return new ChecklistItem(id, cluster, false, finding, fix);
  }
}
