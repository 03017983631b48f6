package org.failoverdashboard.client.setup;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import java.math.BigInteger;
import java.util.ArrayList;
import java.util.Collection;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Objects;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.failoverdashboard.client.ApiClient;
import org.failoverdashboard.client.ClientException;
import org.failoverdashboard.client.ClientSession;
import org.failoverdashboard.client.JsonTrees;
import org.failoverdashboard.client.OnOff;
import org.failoverdashboard.client.Table;
import org.failoverdashboard.client.setup.ClusterLayout.Member;
import org.failoverdashboard.client.setup.SetupOptions.Durability;
import org.failoverdashboard.client.setup.SetupPlan.Step;
import org.failoverdashboard.common.network.HostPort;
import org.failoverdashboard.common.text.UnitFormat;
import org.failoverdashboard.regions.api.policy.NoStandbyAction;
import org.failoverdashboard.regions.api.policy.Policy;

/** Compares the hosts and the inventory with a protected cluster, and lists the missing steps. */
public final class SetupPlanner {
  private static final Pattern SERVER_PATTERN =
      Pattern.compile("(?:(\\w[\\w.@-]*)@)?(\\w[\\w.-]*)(?::([1-9]\\d{0,4}))?");
  private static final String CHANGE_PREFIX = "change: ";
  private static final long DEFAULT_MAX_LOSS_BYTES = 16L << 20;

  private final ApiClient api;
  private final SetupOptions options;
  private final SetupQuestions questions;
  private final OperatorSsh ssh;
  private final ClusterLayout cluster;
  private final ClusterRegistration registration;
  private final List<Step> steps = new ArrayList<>();
  private final List<String> warnings = new ArrayList<>();

  /** Inspects the cluster. */
  public SetupPlanner(ClientSession session, SetupOptions options) {
    Matcher server = SERVER_PATTERN.matcher(options.server);
    int port =
        server.matches()
            ? Integer.parseInt(Objects.requireNonNullElse(server.group(3), "5432"))
            : 0;
    if (port < 1 || port > 65_535) {
      throw ClientException.usage(
          options.server
              + " is not a valid address. Use [USER@]HOST[:PORT], such as admin@db1.example.com.");
    }
    options.validate();
    this.api = session.api();
    this.options = options;
    this.questions = new SetupQuestions(options, session.terminal());
    this.ssh =
        new OperatorSsh(server.group(1), options.sshOptions, session.terminal().interactive());
    this.cluster =
        new ClusterFinder(ssh, options, api.get("/inventory"))
            .find(new HostPort(ssh.resolveAlias(server.group(2)), port), questions::askClusterName);
    this.registration = new ClusterRegistration(session, cluster);
  }

  /** Asks the open questions, and returns the plan. */
  public SetupPlan plan(SetupPlan.Jobs jobs) {
    SetupAccounts accounts = new SetupAccounts(cluster, options.user, options.passwords());
    warnings.addAll(accounts.warnings);
    Map<String, String> regionsByNode =
        questions.askRegions(
            cluster, api.get("/inventory").path("regions").findValuesAsText("code"));
    Durability durability = questions.askDurability(cluster);
    String dashboardAddress = registration.dashboardAddress(cluster.primary());
    Map<String, String> scripts =
        planHosts(
            new HostConfiguration(
                cluster, accounts, dashboardAddresses(), registration.publicKey()));
    if (!cluster.newMembers().isEmpty()) {
      addStep(
          "Monitor " + formatNames(cluster.newMembers()),
          () -> registration.addNodes(accounts.monitoring, regionsByNode));
    }
    boolean firstSetup = registration.hostAccess(cluster.primary()).isEmpty();
    planHostAccess();
    planPolicy(durability, firstSetup);
    planJobs(jobs);
    planSynchronousReplication(durability);
    Table nodeTable = new Table("NODE", "ROLE", "ADDRESS", "REGION");
    for (Member member : cluster.members()) {
      String role = member.equals(cluster.primary()) ? "primary" : "standby";
      nodeTable.add(
          member.name(),
          role,
          member.address().toString(),
          regionsByNode.getOrDefault(member.name(), ""));
    }
    return new SetupPlan(
        cluster.name(),
        nodeTable.toString(),
        steps,
        warnings.stream().distinct().toList(),
        scripts,
        dashboardAddress);
  }

  /** Keeps the addresses of earlier runs, which may belong to other instances. */
  private List<String> dashboardAddresses() {
    List<String> previousAddresses =
        cluster.members().stream()
            .flatMap(it -> it.report().values("dashboard_address").stream())
            .toList();
    Stream<String> addresses =
        (options.dashboardAddresses.isEmpty() ? previousAddresses : options.dashboardAddresses)
            .stream();
    return Stream.concat(addresses, cluster.members().stream().map(registration::dashboardAddress))
        .distinct()
        .sorted()
        .toList();
  }

  private Map<String, String> planHosts(HostConfiguration configuration) {
    Map<String, String> scripts = new LinkedHashMap<>();
    for (Member member : cluster.members()) {
      if (member.skipped()) {
        warnings.add(
            member.name() + " is unreachable and in maintenance. Run setup again when it is back.");
        continue;
      }
      String host = member.address().host();
      String script = configuration.buildScript(member);
      scripts.put(member.name(), script);
      List<String> changes =
          ssh.run(host, script, "--dry-run")
              .lines()
              .filter(line -> line.startsWith(CHANGE_PREFIX))
              .map(line -> line.substring(CHANGE_PREFIX.length()))
              .toList();
      if (!changes.isEmpty()) {
        steps.add(
            new Step(
                "Configure " + member.name() + " (" + host + ")",
                changes,
                () -> ssh.run(host, script, "")));
      }
    }
    return scripts;
  }

  private void planHostAccess() {
    Map<Member, JsonNode> changedAccess = new LinkedHashMap<>();
    for (Member member : cluster.reachableMembers()) {
      // The API client reads every integer as a BigInteger.
      ObjectNode hostAccess =
          JsonTrees.object()
              .put("user", member.report().value("owner"))
              .put("port", BigInteger.valueOf(ssh.port(member.address().host())));
      member.report().values("host_key").stream()
          .sorted()
          .forEach(hostAccess.putArray("host_keys")::add);
      if (registration.hostAccess(member).filter(hostAccess::equals).isEmpty()) {
        changedAccess.put(member, hostAccess);
      }
    }
    if (!changedAccess.isEmpty()) {
      addStep(
          "Record the SSH host keys of " + formatNames(changedAccess.keySet()),
          () -> changedAccess.forEach(registration::setHostAccess));
    }
  }

  /** A run that only repairs a host keeps what a user has changed in the policy since. */
  private void planPolicy(Durability durability, boolean firstSetup) {
    JsonNode currentPolicy = cluster.inventory().path("policy");
    boolean choosesProtection = firstSetup || durability != Durability.KEEP;
    ObjectNode policy = JsonTrees.object();
    List<String> details = new ArrayList<>();
    boolean wasAutomatic = currentPolicy.path("automatic_failover").asBoolean();
    boolean automaticFailover =
        options.automatic == null
            ? wasAutomatic || choosesProtection
            : options.automatic == OnOff.ON;
    if (automaticFailover != wasAutomatic) {
      policy.put("automatic_failover", automaticFailover);
      details.add("Turn automatic failover " + (automaticFailover ? "on" : "off"));
    } else if (!automaticFailover) {
      warnings.add("Automatic failover stays off. Turn it on with --automatic on.");
    }
    if (choosesProtection && currentPolicy.path("wal_retention_bytes").asLong() == 0) {
      long retentionBytes = walRetention();
      policy.put("wal_retention_bytes", retentionBytes);
      details.add("Retain " + UnitFormat.bytes(retentionBytes) + " of WAL on each node");
    }
    long currentMaxLoss = currentPolicy.path("max_loss_bytes").asLong();
    long desiredMaxLoss =
        Objects.requireNonNullElse(
            options.maxLossBytes, currentMaxLoss > 0 ? currentMaxLoss : DEFAULT_MAX_LOSS_BYTES);
    if (durability == Durability.ASYNC && desiredMaxLoss != currentMaxLoss) {
      policy.put("max_loss_bytes", desiredMaxLoss);
      details.add("Let a failover lose up to " + UnitFormat.bytes(desiredMaxLoss) + " of WAL");
    }
    if (!details.isEmpty()) {
      steps.add(new Step("Set the policy", details, () -> registration.updatePolicy(policy)));
    }
  }

  /** Takes at most half of the free space on the fullest WAL disk. */
  private long walRetention() {
    long desiredBytes =
        Math.max(
            Policy.DEFAULT.walRetentionBytes(),
            cluster.primary().report().number("max_wal_size") << 20);
    long freeBytes =
        cluster.reachableMembers().stream()
            .mapToLong(it -> it.report().number("wal_free_bytes"))
            .min()
            .orElseThrow();
    return Math.min(desiredBytes, (freeBytes / 2 >> 20) << 20);
  }

  private void planJobs(SetupPlan.Jobs jobs) {
    for (Member member : cluster.members()) {
      if (member.needsCopy()) {
        addJob(
            "Copy the primary's data to " + member.name(),
            () -> jobs.rebuild(cluster.name(), member.name()));
        warnings.add(
            "Settings for memory, archiving and extensions are not copied to "
                + member.name()
                + ". Compare its postgresql.conf with the primary's.");
      }
    }
    List<Member> pendingMembers =
        cluster.members().stream()
            .filter(it -> !it.needsCopy() && it.report().value("rewindable").equals("f"))
            .toList();
    if (pendingMembers.isEmpty()) {
      return;
    }
    if (questions.askRestart()) {
      String outageWarning =
          pendingMembers.contains(cluster.primary())
              ? "; writes stop while the primary restarts"
              : "";
      addJob(
          "Restart " + formatNames(pendingMembers) + ", one at a time" + outageWarning,
          () -> jobs.restart(cluster.name()));
    } else {
      warnings.add(
          "A failed primary needs a full copy until you restart %s. Use --restart on, or 'failover restart %s --pending-only'."
              .formatted(formatNames(pendingMembers), cluster.name()));
    }
  }

  private void planSynchronousReplication(Durability durability) {
    JsonNode policy = cluster.inventory().path("policy");
    String currentGoal = policy.path("synchronous_goal").asText("none");
    if (durability == Durability.KEEP) {
      return;
    }
    if (cluster.hasOwnStandbyNames()) {
      throw ClientException.refused(
          "The primary has your own synchronous_standby_names. Use --durability keep, or reset that setting on every node.");
    }
    if (durability == Durability.ASYNC) {
      if (!currentGoal.equals("none")) {
        throw ClientException.refused(
            "Synchronous replication is on. Turn it off first, with 'failover add "
                + cluster.primary().address()
                + " --lose-nothing off'.");
      }
      return;
    }
    if (cluster.members().size() == 1) {
      throw ClientException.refused(
          "Synchronous replication needs a standby, and none is streaming. Omit --durability, then add one with --standby-of.");
    }
    String goal = durability.name().toLowerCase(Locale.ROOT);
    NoStandbyAction requestedAction = options.onNoStandby;
    if (goal.equals(currentGoal)
        && (requestedAction == null
            || requestedAction.word().equals(policy.path("on_no_standby").asText()))) {
      return;
    }
    NoStandbyAction action =
        requestedAction == null && cluster.members().size() == 2
            ? questions.askNoStandbyAction()
            : requestedAction;
    addStep(
        "Make commits wait for a standby"
            + (durability == Durability.REGION ? " in another region, if there is one" : "")
            + (action == null ? "" : "; without one, they " + action.word()),
        () -> registration.enableSynchronousReplication(goal, action));
  }

  private void addJob(String title, Runnable job) {
    addStep(
        title,
        () -> {
          registration.awaitMonitoring();
          job.run();
        });
  }

  private void addStep(String title, Runnable action) {
    steps.add(new Step(title, List.of(), action));
  }

  private static String formatNames(Collection<Member> members) {
    return members.stream().map(Member::name).collect(Collectors.joining(", "));
  }
}
