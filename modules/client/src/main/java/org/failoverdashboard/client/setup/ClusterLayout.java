package org.failoverdashboard.client.setup;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.MissingNode;
import java.util.Collection;
import java.util.Comparator;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.failoverdashboard.client.JsonTrees;
import org.failoverdashboard.client.setup.SetupOptions.Durability;
import org.failoverdashboard.common.network.HostPort;
import org.failoverdashboard.common.postgres.ManagedStandbyNames;
import org.failoverdashboard.common.postgres.QuorumStandbyNames;

/**
 * A cluster as setup found it.
 *
 * @param inventory its entry in the inventory; a missing node for a new cluster
 * @param members the primary first
 */
record ClusterLayout(String name, JsonNode inventory, List<Member> members) {
  /**
   * One node.
   *
   * @param ipAddresses those from which it may connect to other nodes
   * @param skipped whether it is in maintenance and could not be reached, so that its report is
   *     empty
   * @param needsCopy whether it is to become a new standby
   */
  record Member(
      String name,
      HostPort address,
      HostPort replicationAddress,
      List<String> ipAddresses,
      HostReport report,
      boolean skipped,
      boolean needsCopy) {
    Member withName(String newName) {
      return new Member(
          newName, address, replicationAddress, ipAddresses, report, skipped, needsCopy);
    }

    Member withReport(HostReport newReport) {
      return new Member(
          name, address, replicationAddress, ipAddresses, newReport, skipped, needsCopy);
    }
  }

  static String names(Collection<Member> members) {
    return members.stream().map(Member::name).collect(Collectors.joining(", "));
  }

  Member primary() {
    return members.getFirst();
  }

  /**
   * Puts the running primary first. After a restore of the dashboard, the inventory can name an
   * outdated one until setup has admitted the new address.
   */
  ClusterLayout withRunningPrimary() {
    Member running =
        writableMembers().stream()
            .filter(it -> it.equals(primary()) || wasSetUp(it))
            .min(
                Comparator.comparing(it -> it.report().server().orElseThrow().standbys().isEmpty()))
            .orElse(primary());
    return new ClusterLayout(
        name,
        inventory,
        Stream.concat(Stream.of(running), membersExcept(running).stream()).toList());
  }

  /** An address in the inventory may serve another database by now. */
  private boolean wasSetUp(Member member) {
    return !inventoryEntry(member).isMissingNode()
        && member.report().role(SetupAccounts.REWIND_ROLE).isPresent();
  }

  private List<Member> writableMembers() {
    return members.stream()
        .filter(it ->
            !it.needsCopy()
                && it.report().server().filter(server -> !server.inRecovery()).isPresent())
        .toList();
  }

  /** Returns what the user must do if the hosts and the inventory disagree about the primary. */
  Optional<String> primaryWarning() {
    if (writableMembers().size() > 1) {
      return Optional.of(
          "Several nodes are out of recovery: %s. Setup does not change their roles. Run 'failover show %s' afterward."
              .formatted(names(writableMembers()), name));
    }
    JsonNode entry = inventoryEntry(primary());
    return entry.isMissingNode() || entry.path("role").asText().equals("primary")
        ? Optional.empty()
        : Optional.of(
            "%s is the primary, but the inventory records another. If the cluster is paused, run 'failover resume %s' afterward, which adopts it."
                .formatted(primary().name(), name));
  }

  List<Member> reachableMembers() {
    return members.stream().filter(member -> !member.skipped()).toList();
  }

  List<Member> membersExcept(Member excluded) {
    return members.stream().filter(member -> !member.equals(excluded)).toList();
  }

  /** Returns a node's entry in the inventory; a missing node for a new one. */
  JsonNode inventoryEntry(Member member) {
    return JsonTrees.findByName(inventory.path("nodes"), member.name())
        .orElse(MissingNode.getInstance());
  }

  String promotion(Member member) {
    return inventoryEntry(member).path("promotion").asText("allowed");
  }

  /** Returns the standbys that may become the primary, with or without approval. */
  List<Member> promotableStandbys() {
    return membersExcept(primary()).stream().filter(it -> !promotion(it).equals("never")).toList();
  }

  /** Returns the stored synchronous goal; {@code ASYNC} if there is none. */
  Durability goal() {
    String goal = inventory.at("/policy/synchronous_goal").asText("none");
    return goal.equals("none")
        ? Durability.ASYNC
        : Durability.valueOf(goal.toUpperCase(Locale.ROOT));
  }

  List<Member> newMembers() {
    return members.stream().filter(member -> inventoryEntry(member).isMissingNode()).toList();
  }

  String database() {
    return inventoryEntry(primary()).path("database").asText("postgres");
  }

  /**
   * Whether a user maintains {@code synchronous_standby_names}, and so depends on the application
   * names.
   */
  boolean hasOwnStandbyNames() {
    String names = primary().report().value("synchronous_standby_names");
    return !ManagedStandbyNames.isReplaceable(names) && QuorumStandbyNames.nodes(names).isEmpty();
  }
}
