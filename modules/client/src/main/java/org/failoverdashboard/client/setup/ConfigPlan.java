package org.failoverdashboard.client.setup;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Function;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.failoverdashboard.client.ApiClient;
import org.failoverdashboard.client.ClientSession;
import org.failoverdashboard.client.JsonTrees;
import org.failoverdashboard.client.OnOff;
import org.failoverdashboard.client.setup.ClusterLayout.Member;
import org.failoverdashboard.core.dependents.HbaEntry;

/** Tests a configuration change on every node, and describes it. Changes nothing. */
public final class ConfigPlan {
  private static final int MAX_SUMMARY_LENGTH = 1_900;

  private final ClientSession session;
  private final ConfigOptions options;
  private final OperatorSsh ssh;
  private final List<SettingChange> settings;
  private final HbaEdit hba;
  private final ClusterLayout cluster;
  private final List<NodeChange> changes;
  private final List<String> blockers = new ArrayList<>();
  private final List<String> warnings = new ArrayList<>();

  public ConfigPlan(ClientSession session, ConfigOptions options) {
    this.session = session;
    this.options = options;
    this.settings = options.settings();
    this.hba = new HbaEdit(options.addHba, options.removeHba);
    this.ssh = options.ssh.connect(session);
    this.cluster =
        new HostInspector(
                session.api(),
                it -> ssh.run(it, NodeChange.script(settings), "config.sh", "inspect"))
            .inspect(options.cluster);
    // The standbys come first, so that a harmful change is noticed before it reaches the clients.
    this.changes =
        cluster.reachableMembers().reversed().stream()
            .map(it -> NodeChange.of(it, settings, hba))
            .filter(NodeChange::isNeeded)
            .toList();
    findBlockers();
    findWarnings();
  }

  private void findBlockers() {
    SettingRules rules = new SettingRules(cluster);
    KnownClients clients =
        KnownClients.of(cluster, session.api().get(path("dependents")).path("items"));
    byNodes(
            cluster.reachableMembers(),
            member ->
                Stream.of(
                        Stream.of("file_error", "hba_error")
                            .flatMap(it -> member.report().values(it).stream())
                            .map(it -> "correct this error in its files first: " + it),
                        rules.refusals(member, settings),
                        testHba(member, clients))
                    .flatMap(it -> it))
        .forEach((cause, nodes) -> blockers.add(nodes + ": " + cause.replaceFirst("\\.?$", ".")));
    if (blockers.stream().anyMatch(it -> it.contains("would lock out user"))) {
      blockers.add(
          "If such an application is retired, disconnect it and run 'failover dismiss-dependent'.");
    }
    if (blockers.isEmpty() && restarts()) {
      if (!options.inPlace && settings.stream().anyMatch(rules::lowersLimit)) {
        blockers.add(
            "A standby cannot run with a lower limit than its primary. Add --in-place, which restarts the primary first.");
      }
      JsonNode restart =
          session
              .api()
              .post(
                  path("restart"),
                  restartRequest()
                      .put("pending_only", false)
                      .put("dry_run", true)
                      .put("reason", "preview"));
      restart.path("blockers").forEach(it -> blockers.add(it.asText()));
      restart.path("warnings").forEach(it -> warnings.add(it.asText()));
    }
  }

  private Stream<String> testHba(Member member, KnownClients clients) {
    HbaEdit.Result result = hba.applyTo(member.report().value("hba"));
    if (result.diff().isEmpty() || !member.report().values("hba_error").isEmpty()) {
      return Stream.empty();
    }
    HostReport test =
        ssh.run(
            member.address(),
            new ShellScript().set("HBA", result.content()).set("ENTRIES_SQL", HbaEntry.SELECT_SQL),
            "config.sh",
            "test_hba");
    return test.values("invalid").isEmpty()
        ? clients.lockouts(test)
        : test.values("invalid").stream().map(it -> "PostgreSQL rejects the entry: " + it);
  }

  private void findWarnings() {
    cluster.members().stream()
        .filter(Member::skipped)
        .forEach(it ->
            warnings.add(
                it.name()
                    + " is unavailable and in maintenance. Repeat this command when it is back."));
    if (!settingsThatNeedRestart().isEmpty() && !restarts()) {
      warnings.add(
          "%s takes effect only after a restart. Until then, a node that restarts by itself differs from the others. Add --restart on, or run 'failover restart %s --pending-only' soon."
              .formatted(String.join(", ", settingsThatNeedRestart()), cluster.name()));
    }
    for (SettingChange change : settings) {
      JsonNode setting = SettingRules.setting(cluster.primary(), change.name());
      if (!setting.hasNonNull("context") && change.name().contains(".")) {
        warnings.add(
            "No loaded extension defines "
                + change.name()
                + ", so its name and value are not checked.");
      } else if (change.value() == null && setting.hasNonNull("file")) {
        warnings.add(
            change.name()
                + " is also set in postgresql.conf or a file that it includes. That value applies.");
      }
    }
    if (!hba.removed().isEmpty()
        && changes.stream()
            .flatMap(it -> it.hba().diff().stream())
            .noneMatch(it -> it.startsWith("-"))) {
      warnings.add(
          "No node has an entry to remove. Included files and continued lines are not edited.");
    }
  }

  private List<String> settingsThatNeedRestart() {
    return settings.stream()
        .map(SettingChange::name)
        .filter(name ->
            cluster.reachableMembers().stream()
                .anyMatch(member -> {
                  JsonNode setting = SettingRules.setting(member, name);
                  return setting.path("context").asText().equals("postmaster")
                      && !setting
                          .path("running")
                          .asText()
                          .equals(SettingRules.newValue(member, name));
                }))
        .toList();
  }

  /** Returns each text with the names of the nodes that it applies to. */
  private static Map<String, String> byNodes(
      List<Member> members, Function<Member, Stream<String>> texts) {
    Map<String, String> nodesByText = new LinkedHashMap<>();
    for (Member member : members) {
      texts
          .apply(member)
          .distinct()
          .forEach(
              it -> nodesByText.merge(it, member.name(), (first, next) -> first + ", " + next));
    }
    return nodesByText;
  }

  public String cluster() {
    return cluster.name();
  }

  public boolean isAllowed() {
    return blockers.isEmpty();
  }

  public boolean changesNodes() {
    return !changes.isEmpty();
  }

  public boolean restarts() {
    return options.restart == OnOff.ON && !settingsThatNeedRestart().isEmpty();
  }

  public ObjectNode restartRequest() {
    return JsonTrees.object()
        .put("pending_only", true)
        .put("in_place", options.inPlace)
        .put("switch_back", options.switchBack);
  }

  public ConfigWriter writer() {
    return new ConfigWriter(session, ssh, cluster.name(), changes);
  }

  /** Describes the change without values that may be secrets. */
  public String summary() {
    String text =
        Stream.concat(settings.stream().map(SettingChange::describe), hba.describe())
            .collect(Collectors.joining("; "));
    return text.length() > MAX_SUMMARY_LENGTH
        ? text.substring(0, MAX_SUMMARY_LENGTH) + " ..."
        : text;
  }

  public JsonNode toJson() {
    ObjectNode result =
        JsonTrees.object().put("cluster", cluster.name()).put("restart", restarts());
    ObjectNode diffs = result.putObject("diff");
    changes.forEach(it -> it.diff().forEach(diffs.putArray(it.member().name())::add));
    blockers.forEach(result.putArray("blockers")::add);
    warnings.forEach(result.putArray("warnings")::add);
    return result;
  }

  @Override
  public String toString() {
    List<String> lines = new ArrayList<>();
    byNodes(
            cluster.reachableMembers(),
            member ->
                changes.stream()
                    .filter(it -> it.member().equals(member))
                    .map(it ->
                        it.diff().isEmpty() ? "Reload PostgreSQL" : String.join("\n", it.diff())))
        .forEach(
            (diff, nodes) -> lines.add("On " + nodes + ":\n" + diff.indent(2).stripTrailing()));
    if (lines.isEmpty() && isAllowed()) {
      lines.add("Every node already has this configuration.");
    }
    if (isAllowed() && restarts()) {
      lines.add(
          "Then a rolling restart, for " + String.join(", ", settingsThatNeedRestart()) + ".");
    }
    (isAllowed()
            ? warnings.stream().map(it -> "Warning: " + it)
            : blockers.stream().map(it -> "Blocked: " + it))
        .forEach(lines::add);
    return String.join("\n", lines);
  }

  private String path(String resource) {
    return ApiClient.path("clusters", cluster.name(), resource);
  }
}
