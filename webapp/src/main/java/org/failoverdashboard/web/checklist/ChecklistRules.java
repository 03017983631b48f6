package org.failoverdashboard.web.checklist;

import java.time.Duration;
import java.time.Instant;
import java.time.ZoneOffset;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.function.Function;
import java.util.stream.Stream;
import org.failoverdashboard.alerting.api.NotificationChannel;
import org.failoverdashboard.common.GroupStatus;
import org.failoverdashboard.core.api.Condition.Trait;
import org.failoverdashboard.core.api.Finding;
import org.failoverdashboard.core.api.PromotionForecast.PromotionMode;
import org.failoverdashboard.web.https.ServedCertificate;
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
   * @param certificate null if the HTTPS port completes no handshake
   * @param certificateConfigured whether certificate files are set, so that none was generated
   * @param accounts whether any user but the built-in admin can sign in
   */
  record InstallationFacts(
      @Nullable GroupStatus group,
      int instances,
      @Nullable ServedCertificate certificate,
      boolean certificateConfigured,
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
   * @param routeDeclared whether the cluster has a client address, a pooler, a DNS name or a route
   *     command
   * @param routeProblem why a declared route is not confirmed
   */
  record ClusterFacts(
      ReadinessItem readiness,
      int requiredVotes,
      boolean routeDeclared,
      @Nullable String routeProblem,
      boolean archives,
      @Nullable Instant lastDrill) {}

  /** The published ID of an item is its name in lower case, with hyphens. */
  private enum InstallationItem {
    REDUNDANCY,
    HTTPS,
    NODE_TLS,
    PUBLIC_URL,
    NOTIFICATIONS,
    BACKUP,
    ACCOUNTS,
    PROMETHEUS
  }

  private enum ClusterItem {
    PROTECTION,
    QUORUM,
    CLIENTS,
    WAL_ARCHIVE,
    DRILL
  }

  private record Result(String finding, @Nullable String fix) {
    ChecklistItem toItem(Enum<?> item, @Nullable String cluster) {
      String id = item.name().toLowerCase(Locale.ROOT).replace('_', '-');
      return new ChecklistItem(id, cluster, fix == null, finding, fix);
    }
  }

  private ChecklistRules() {}

  static List<ChecklistItem> ofInstallation(InstallationFacts facts, Instant now) {
    return Stream.of(InstallationItem.values())
        .map(it -> check(it, facts, now).toItem(it, null))
        .toList();
  }

  static List<ChecklistItem> ofCluster(ClusterFacts facts, InstallationFacts installation) {
    return Stream.of(ClusterItem.values())
        .map(it -> check(it, facts, installation).toItem(it, facts.readiness().cluster()))
        .toList();
  }

  private static Result check(InstallationItem item, InstallationFacts facts, Instant now) {
    return switch (item) {
      case REDUNDANCY -> redundancy(facts);
      case HTTPS -> https(facts, now);
      case NODE_TLS ->
          facts.nodesTls().equalsIgnoreCase("verify-full")
              ? done("The certificates of the nodes are verified.")
              : new Result(
                  "The certificates of the nodes are not verified against their names.",
                  "Set FAILOVER_NODES_TLS=verify-full and FAILOVER_NODES_CA_FILE, and restart.");
      case PUBLIC_URL ->
          facts.publicUrl()
              ? done("Notifications link to the dashboard.")
              : new Result(
                  "Notifications have no link to the dashboard.",
                  "Set FAILOVER_PUBLIC_URL, and restart.");
      case NOTIFICATIONS -> notifications(facts.channels(), facts.untestedChannels());
      case BACKUP ->
          isRecent(facts.lastBackup(), MAX_BACKUP_AGE, now)
              ? done("A backup was verified in the last two days.")
              : new Result(
                  "No backup of the control database was verified in the last two days.",
                  "Run 'sudo systemctl enable --now failover-dashboard-backup.timer', or schedule 'failover backup FILE' daily.");
      case ACCOUNTS ->
          facts.accounts()
              ? done("Users have their own accounts.")
              : new Result(
                  "Only admin can sign in, so the audit log cannot name users.",
                  "Add users on the Access page, or set up OpenID Connect or LDAP.");
      case PROMETHEUS ->
          isRecent(facts.lastScrape(), MAX_SCRAPE_AGE, now)
              ? done("The metrics of this instance are collected.")
              : new Result(
                  "The metrics of this instance were not read in the last ten minutes.",
                  "Let Prometheus scrape /metrics on every instance. 'sudo failover passwords' prints its password.");
    };
  }

  private static Result check(
      ClusterItem item, ClusterFacts facts, InstallationFacts installation) {
    return switch (item) {
      case PROTECTION -> protection(facts.readiness());
      case QUORUM -> quorum(facts, installation);
      case CLIENTS -> finding(facts, Trait.MISROUTES_CLIENTS).orElseGet(() -> clients(facts));
      case WAL_ARCHIVE -> finding(facts, Trait.BREAKS_ARCHIVE).orElseGet(() -> archive(facts));
      case DRILL ->
          facts.lastDrill() != null
              ? done("A drill or switchover has succeeded.")
              : new Result(
                  "No drill or switchover has succeeded yet.",
                  "With the applications connected, run 'failover setup HOST --drill on'.");
    };
  }

  /** An item is never done while readiness reports the opposite. */
  private static Optional<Result> finding(ClusterFacts facts, Trait trait) {
    return facts.readiness().findings().stream()
        .filter(it -> it.has(trait))
        .findFirst()
        .map(it -> new Result(it.consequence(), it.remedy()));
  }

  private static Result archive(ClusterFacts facts) {
    return facts.archives()
        ? done("WAL archiving is configured.")
        : new Result(
            "No node archives WAL, so there is no point-in-time recovery.",
            "Set archive_mode and archive_command on every node.");
  }

  private static Result https(InstallationFacts facts, Instant now) {
    ServedCertificate served = facts.certificate();
    if (served == null) {
      return new Result(
          "The HTTPS port of this instance presents no certificate.",
          "Check FAILOVER_HTTPS_HOST, FAILOVER_HTTPS_PORT and the key store errors in the log.");
    }
    String details =
        "issued by %s, valid from %tF until %tF."
            .formatted(
                served.issuer(),
                served.from().atZone(ZoneOffset.UTC),
                served.until().atZone(ZoneOffset.UTC));
    if (served.selfSigned() && !facts.certificateConfigured()) {
      return new Result(
          "HTTPS uses a self-signed certificate, " + details,
          "Set FAILOVER_HTTPS_CERTIFICATE_FILE and FAILOVER_HTTPS_KEY_FILE, and restart.");
    }
    return now.isBefore(served.from()) || now.isAfter(served.until())
        ? new Result(
            "HTTPS uses a certificate that is not valid now, " + details, "Renew the certificate.")
        : done("HTTPS uses your certificate, " + details);
  }

  private static Result quorum(ClusterFacts facts, InstallationFacts installation) {
    String command =
        "'failover policy set %s observers_required=%d'."
            .formatted(facts.readiness().cluster(), installation.isRedundant() ? 2 : 1);
    if (facts.requiredVotes() > installation.instances()) {
      return new Result(
          "%d instances must confirm a failure, but the number of running instances is %d."
              .formatted(facts.requiredVotes(), installation.instances()),
          installation.group() == null
              ? "Start more instances, or run " + command
              : "Start the missing members, or lower observers_required in the policy.");
    }
    return facts.requiredVotes() > 1 || !installation.isRedundant()
        ? done("The quorum suits the number of instances.")
        : new Result("One instance alone can confirm a failure.", "Run " + command);
  }

  private static Result redundancy(InstallationFacts facts) {
    GroupStatus group = facts.group();
    if (group == null) {
      return facts.isRedundant()
          ? done(
              facts.instances()
                  + " instances run. The redundancy of your control database is not verified.")
          : new Result(
              "Fewer than three instances run, so the loss of one region can prevent a failover.",
              "Run 'failover group create', and join two more hosts.");
    }
    return group.tolerant() && group.warnings().isEmpty()
        ? done("The group survives the loss of any one member.")
        : new Result(
            group.tolerant() ? String.join(" ", group.warnings()) : group.summary(),
            "Run 'sudo failover group status' on a member, and fix what it lists.");
  }

  private static Result notifications(List<NotificationChannel> channels, List<String> untested) {
    if (channels.isEmpty()) {
      return new Result(
          "There is no notification channel.",
          "Run 'failover setup HOST --alert-url URL', or add a channel under Alerts.");
    }
    return channels.stream()
        .filter(it -> untested.contains(it.name()) || it.failures() > 0)
        .map(it ->
            "The channel "
                + it.name()
                + (it.failures() > 0
                    ? " failed its last delivery."
                    : " has delivered nothing yet."))
        .findFirst()
        .map(it -> new Result(it, "Under Alerts, Alert settings, select Send test notification."))
        .orElse(done("Every channel has delivered its last notification."));
  }

  private static Result protection(ReadinessItem readiness) {
    String fix = "Run 'failover readiness %s', and apply its fixes.".formatted(readiness.cluster());
    return Stream.of(
            Stream.of(readiness.verdict().reason())
                .filter(_ -> !Boolean.TRUE.equals(readiness.ready())),
            readiness.findings().stream()
                .filter(_ -> readiness.needsAction())
                .map(Finding::consequence),
            readiness.unverified().stream().map(Finding::consequence),
            readiness.coverage().stream()
                .filter(it -> !it.automatic() || !it.verified())
                .filter(it -> it.promotion() != PromotionMode.ON_APPROVAL)
                .map(it -> it.failure() + ": " + it.recovery() + "."))
        .flatMap(Function.identity())
        .findFirst()
        .map(problem -> new Result(problem, fix))
        .orElse(
            done(
                readiness.coverage().stream()
                        .anyMatch(it -> it.promotion() == PromotionMode.ON_APPROVAL)
                    ? "A crash and a lost host would fail over, and a lost site on approval."
                    : "A crash, a lost host and a lost region would fail over."));
  }

  private static Result clients(ClusterFacts facts) {
    if (!facts.routeDeclared()) {
      return new Result(
          "No client address is declared, so the route of the applications is not checked.",
          "Run 'failover haproxy --install HOSTS', then 'failover setup HOST --client-address NAME'.");
    }
    String problem = facts.routeProblem();
    return problem == null
        ? done("The route of the applications leads to the primary.")
        : new Result(problem, "The cluster's Clients tab or its readiness shows the cause.");
  }

  private static boolean isRecent(@Nullable Instant at, Duration maxAge, Instant now) {
    return at != null && at.isAfter(now.minus(maxAge));
  }

  private static Result done(String finding) {
    return new Result(finding, null);
  }
}
