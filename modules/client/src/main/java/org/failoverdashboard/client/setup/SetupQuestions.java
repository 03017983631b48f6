package org.failoverdashboard.client.setup;

import java.util.HashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.TreeMap;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.failoverdashboard.client.ClientException;
import org.failoverdashboard.client.OnOff;
import org.failoverdashboard.client.Terminal;
import org.failoverdashboard.client.setup.ClusterLayout.Member;
import org.failoverdashboard.client.setup.SetupOptions.Durability;
import org.failoverdashboard.common.text.UnitFormat;
import org.failoverdashboard.regions.api.policy.LossLimit;
import org.failoverdashboard.regions.api.policy.NoStandbyAction;
import org.failoverdashboard.regions.api.policy.OtherDomains;
import org.jspecify.annotations.Nullable;

/**
 * Takes each decision from its option, or else asks the operator.
 *
 * @param attended whether to ask the questions that have a default
 */
record SetupQuestions(SetupOptions options, Terminal terminal, boolean attended) {
  String askClusterName() {
    return ask(
        options.name,
        "Cluster name: ",
        "--name",
        it -> it.matches("[a-z0-9]([a-z0-9-]{0,56}[a-z0-9])?"),
        "Use up to 58 lower-case letters, digits and hyphens.");
  }

  /** Returns the region of every node, by node name. */
  Map<String, String> askRegions(ClusterLayout cluster, Map<String, String> proposedNames) {
    Map<String, String> unusedOptions = new TreeMap<>(options.regions);
    Map<String, String> regionsByNode = new HashMap<>();
    cluster
        .members()
        .forEach(member -> lookupKeys(member, proposedNames).forEach(unusedOptions::remove));
    if (!unusedOptions.isEmpty()) {
      throw ClientException.usage(
          "--regions names %s, but the hosts are %s. A standby is found only while it streams."
              .formatted(
                  String.join(", ", unusedOptions.keySet()),
                  cluster.members().stream()
                      .map(it -> it.address().host())
                      .collect(Collectors.joining(", "))));
    }
    for (Member member : cluster.members()) {
      String optionValue =
          lookupKeys(member, proposedNames)
              .flatMap(key -> Stream.ofNullable(options.regions.get(key)))
              .findFirst()
              .orElse(options.region);
      regionsByNode.put(
          member.name(),
          cluster.inventoryEntry(member).has("region")
              ? cluster.inventoryEntry(member).path("region").asText()
              : ask(
                  optionValue,
                  "Region of %s (%s): ".formatted(member.name(), member.address().host()),
                  "--region or --regions",
                  code -> code.matches("[a-z0-9]([a-z0-9-]{0,61}[a-z0-9])?"),
                  "Use lower-case letters, digits and hyphens, such as eu-central-1 or dc1."));
    }
    return regionsByNode;
  }

  private static Stream<String> lookupKeys(Member member, Map<String, String> proposedNames) {
    return Stream.concat(
        Stream.of(
            member.name(),
            proposedNames.getOrDefault(member.name(), member.name()),
            member.address().toString(),
            member.address().host(),
            member.report().value("host_name")),
        member.ipAddresses().stream()
            .flatMap(ip -> Stream.of(ip + ":" + member.address().port(), ip)));
  }

  /** Returns no addresses if the operator accepts the known ones. */
  List<String> askDashboardAddresses(String reason, List<String> known) {
    if (!attended) {
      return List.of();
    }
    return splitList(
        ask(
            null,
            "%s.\nAddresses or ranges of all instances, as the database hosts see them [%s]: "
                .formatted(reason, String.join(",", known)),
            "--dashboard-addresses",
            answer -> splitList(answer).stream().allMatch(DashboardAddresses::isValid),
            "Use IP addresses or ranges such as 10.0.0.0/24, separated by commas."));
  }

  private static List<String> splitList(String answer) {
    return Stream.of(answer.split("[, ]", -1)).filter(it -> !it.isEmpty()).toList();
  }

  /** Returns an empty string for no channel. */
  String askAlertUrl(boolean firstSetup) {
    return options.alertUrl == null && !(attended && firstSetup)
        ? ""
        : ask(
            options.alertUrl,
            "Slack, Teams, Alertmanager or webhook URL for alerts [none]: ",
            "--alert-url",
            it -> it.matches("(https?://\\S+)?"),
            "Use an http or https URL.");
  }

  /**
   * Returns null to keep the policy.
   *
   * @param layoutIsNew whether this is the first setup, or adds a node
   */
  @Nullable OtherDomains askOtherDomains(Sites sites, boolean layoutIsNew) {
    if (options.otherDomains != null
        || !(attended && layoutIsNew && sites.isTwoDataCenters() && !sites.needsApproval())) {
      return options.otherDomains;
    }
    return OtherDomains.valueOf(
        askChoice(
            sites.describeLayout()
                + """
                .
                  manual     Failover is automatic within a site. A move to the other site waits for your approval.
                  automatic  Any standby can be promoted, so a crash can move the primary to the other site.
                Failover across sites\
                """,
            "--other-domains",
            "manual|automatic"));
  }

  Durability askDurability(Sites sites) {
    ClusterLayout cluster = sites.cluster();
    if (options.durability != null) {
      return options.durability;
    }
    if (options.check
        || cluster.members().size() == 1
        || cluster.inventory().at("/policy/max_loss_bytes").asLong() > 0
        || cluster.goal() != Durability.ASYNC
        || cluster.hasOwnStandbyNames()) {
      return Durability.KEEP;
    }
    boolean severalSites = sites.count(Durability.BOUNDED) > 1;
    String bounded =
        "  bounded Commits keep their local speed, and the loss of a site loses at most %s of WAL.\n"
            .formatted(UnitFormat.bytes(LossLimit.DEFAULT_BYTES));
    return Durability.valueOf(
        askChoice(
            """
              domain  Commits wait for a standby in another failure domain, and survive the loss of a site.
              region  Commits wait for a standby in another region, and survive the loss of a region.
            %s  node    Commits wait for the nearest standby, and survive the loss of a host.
              async   Commits do not wait. A failover can lose some, and a lost host needs an operator.
            Durability goal\
            """
                .formatted(severalSites ? bounded : ""),
            "--durability",
            severalSites ? "domain|region|bounded|node|async" : "domain|region|node|async"));
  }

  /**
   * Returns null if one failure cannot leave the goal unmet, so that the default applies.
   *
   * @param onApproval whether a failover to another site needs approval
   */
  @Nullable NoStandbyAction askNoStandbyAction(Durability goal, Sites sites, boolean onApproval) {
    if (goal.isRemote() && sites.count(goal) == 1) {
      throw ClientException.refused(
          "--durability %s needs a promotable standby in another %s. Name it with --regions, or use --durability node."
              .formatted(goal.word(), goal.place()));
    }
    if (options.onNoStandby != null) {
      return options.onNoStandby;
    }
    String question;
    if (sites.cluster().members().size() == 2) {
      question = "Should commits block or continue while the only standby is down";
    } else if (goal.isRemote() && sites.count(goal) == 2) {
      question =
          "Should commits block, or continue in one %1$s, while the other %1$s is unreachable"
              .formatted(goal.place());
    } else if (onApproval && sites.leavesOneNode()) {
      question =
          "The other site has one node. After a failover to it, should commits block or continue until a standby returns";
    } else {
      return null;
    }
    return NoStandbyAction.valueOf(askChoice(question, "--on-no-standby", "block|continue"));
  }

  boolean askRestart() {
    return options.restart != null || options.check
        ? options.restart == OnOff.ON
        : askChoice(
                "pg_rewind needs wal_log_hints, and that needs a restart of each server. Without it, a failed primary is copied in full.\nRestart now, interrupting writes briefly",
                "--restart on or --restart off",
                "y|n")
            .equals("Y");
  }

  private String askChoice(String question, String option, String choices) {
    return ask(
            null,
            question + " [" + choices.replace('|', '/') + "]: ",
            option,
            it -> it.matches("(?i)" + choices),
            "Enter one of the listed answers.")
        .toUpperCase(Locale.ROOT);
  }

  private String ask(
      @Nullable String optionValue,
      String question,
      String option,
      Predicate<String> validator,
      String rule) {
    for (int attempt = 1; ; attempt++) {
      String answer =
          optionValue != null
              ? optionValue
              : terminal.ask(
                  question, question + "?\nWithout a terminal, answer with " + option + ".");
      if (validator.test(answer)) {
        return answer;
      }
      String error = "'" + answer + "' is not valid. " + rule;
      if (optionValue != null || attempt == 3) {
        throw ClientException.usage(error);
      }
      terminal.printError(error);
    }
  }
}
