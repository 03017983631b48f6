package org.failoverdashboard.client.setup;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.MissingNode;
import java.util.Collection;
import java.util.List;
import java.util.Locale;
import java.util.stream.Collectors;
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
