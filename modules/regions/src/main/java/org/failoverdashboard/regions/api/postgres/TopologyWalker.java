package org.failoverdashboard.regions.api.postgres;

import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Deque;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.TreeSet;
import org.failoverdashboard.common.network.HostPort;
import org.failoverdashboard.regions.api.postgres.ServerFacts.Standby;
import org.jspecify.annotations.Nullable;

/**
 * Finds all servers of a cluster by following {@code pg_stat_wal_receiver} upstream and {@code
 * pg_stat_replication} downstream.
 *
 * <p>Servers are identified by postmaster start time, because names are not unique: Debian sets
 * {@code cluster_name} to a value such as {@code 15/main}, and unnamed standbys all stream as
 * {@code walreceiver} (PostgreSQL's walreceiver.c).
 */
public final class TopologyWalker {
  private static final int MAX_SERVERS = 100;

  /** Queries a server's replication state. */
  @FunctionalInterface
  public interface FactsQuery {
    /**
     * @return the facts, or why there are none
     */
    Answer query(HostPort address);
  }

  /** The result of querying a server. */
  public sealed interface Answer {
    record Facts(ServerFacts facts) implements Answer {}

    record QueryFailed(String reason) implements Answer {}
  }

  /**
   * A discovered server.
   *
   * @param name its application name or cluster name; may be empty or shared
   * @param replicationAddress the address that its standbys use; null if unknown
   */
  public record DiscoveredServer(
      String name, HostPort address, @Nullable HostPort replicationAddress, boolean primary) {}

  /**
   * The discovered servers, with notes about missing ones.
   *
   * @param keys the valid keys for address overrides
   */
  public record Result(
      String systemIdentifier,
      List<DiscoveredServer> servers,
      List<String> notes,
      List<String> keys) {}

  /**
   * A candidate address of another server.
   *
   * @param name the standby's name; null for an upstream server
   * @param key the unique key for an address override, or null
   */
  private record CandidateAddress(@Nullable String name, HostPort address, @Nullable String key) {
    /** Standbys with the same name and address are indistinguishable. */
    List<String> identityKey() {
      return List.of(String.valueOf(name), address.toString());
    }
  }

  /** A standby that was not at its candidate address. It may have been found at another. */
  private record Missing(String name, String note) {}

  /** A server that answered. */
  private record Known(String name, HostPort address, ServerFacts facts) {}

  private final FactsQuery factsQuery;
  private final Map<String, HostPort> addresses;
  private final Deque<CandidateAddress> pendingAddresses = new ArrayDeque<>();
  private final Set<List<String>> visitedKeys = new HashSet<>();
  private final Set<String> keys = new TreeSet<>();
  private final Map<String, Known> serversByStartTime = new HashMap<>();
  private final List<Known> orderedServers = new ArrayList<>();
  private final List<Missing> missing = new ArrayList<>();
  private final List<String> upstreamNotes = new ArrayList<>();

  /**
   * @param addresses address overrides, keyed by standby name or client address
   */
  public TopologyWalker(FactsQuery factsQuery, Map<String, HostPort> addresses) {
    this.factsQuery = factsQuery;
    this.addresses = Map.copyOf(addresses);
  }

  /**
   * @param seed the server to begin with, which answered {@code first}
   */
  public Result from(HostPort seed, ServerFacts first) {
    visitServer(new CandidateAddress(null, seed, seed.host()), first);
    while (!pendingAddresses.isEmpty() && orderedServers.size() < MAX_SERVERS) {
      CandidateAddress candidateAddress = pendingAddresses.removeFirst();
      if (visitedKeys.add(candidateAddress.identityKey())) {
        followAddress(candidateAddress, first.systemIdentifier());
      } else if (candidateAddress.name() != null) {
        recordMissing(
            new CandidateAddress(candidateAddress.name(), candidateAddress.address(), null),
            "another standby has the same name and address");
      }
    }
    pendingAddresses.removeIf(
        candidateAddress -> visitedKeys.contains(candidateAddress.identityKey()));
    List<String> notes = buildNotes();
    if (!pendingAddresses.isEmpty()) {
      notes.add(
          "Discovery stopped after %d servers, and %d more may belong to the cluster. Add them as nodes manually."
              .formatted(MAX_SERVERS, pendingAddresses.size()));
    }
    return new Result(first.systemIdentifier(), servers(), List.copyOf(notes), List.copyOf(keys));
  }

  private void followAddress(CandidateAddress candidateAddress, String systemIdentifier) {
    if (!canBeDeclared(candidateAddress.address())) {
      recordMissing(candidateAddress, "a node needs a host name or an IPv4 address");
      return;
    }
    switch (factsQuery.query(candidateAddress.address())) {
      case Answer.QueryFailed(String reason) -> recordMissing(candidateAddress, reason);
      case Answer.Facts(ServerFacts facts)
          when !facts.systemIdentifier().equals(systemIdentifier) ->
          recordMissing(candidateAddress, "that server belongs to another cluster");
      case Answer.Facts(ServerFacts facts) -> visitServer(candidateAddress, facts);
    }
  }

  private void visitServer(CandidateAddress candidateAddress, ServerFacts facts) {
    Known before = serversByStartTime.get(facts.startedAt());
    if (before != null) {
      handleKnownServer(candidateAddress, before);
      return;
    }
    String serverName = candidateAddress.name() == null ? facts.ownName() : candidateAddress.name();
    Known server = new Known(serverName, candidateAddress.address(), facts);
    serversByStartTime.put(facts.startedAt(), server);
    orderedServers.add(server);
    HostPort senderAddress = facts.sender();
    if (senderAddress != null) {
      keys.add(senderAddress.host());
      // A standby found through its upstream needs no lookup of that upstream, whose address
      // may be internal.
      if (candidateAddress.name() == null) {
        pendingAddresses.addFirst(new CandidateAddress(null, senderAddress, senderAddress.host()));
      }
    }
    facts
        .standbys()
        .forEach(standby ->
            enqueueStandby(standby, facts.standbys(), candidateAddress.address().port()));
  }

  /** Handles a candidate address that leads to a known server, which may still lack a name. */
  private void handleKnownServer(CandidateAddress candidateAddress, Known before) {
    String name = candidateAddress.name();
    if (name != null && name.equals(before.name()) && before.facts().inRecovery()) {
      return;
    }
    if (name != null && before.facts().inRecovery() && before.facts().streamsAs() == null) {
      Known namedServer = new Known(name, before.address(), before.facts());
      serversByStartTime.put(before.facts().startedAt(), namedServer);
      orderedServers.replaceAll(server -> server.equals(before) ? namedServer : server);
      return;
    }
    recordMissing(candidateAddress, displayName(before) + " has that address");
  }

  private static String displayName(Known server) {
    return server.facts().inRecovery() ? server.name() : "its primary";
  }

  private void recordMissing(CandidateAddress candidateAddress, String reason) {
    String candidateName = candidateAddress.name();
    String subject = candidateName == null ? "The server" : "Standby " + candidateName;
    String note =
        "%s was not found at %s: %s.".formatted(subject, candidateAddress.address(), reason)
            + adviceFor(candidateAddress.key());
    if (candidateName != null) {
      missing.add(new Missing(candidateName, note));
      return;
    }
    upstreamNotes.add(note);
    // The override is tried second, because it may be meant for a standby on the same host.
    HostPort specifiedAddress =
        candidateAddress.key() == null ? null : addresses.get(candidateAddress.key());
    if (specifiedAddress != null) {
      pendingAddresses.addFirst(
          new CandidateAddress(null, specifiedAddress, candidateAddress.key()));
    }
  }

  private static String adviceFor(@Nullable String key) {
    return key == null
        ? " Several standbys with that name connect from there. Give each a unique"
            + " application_name."
        : " Specify its address under addresses: %s=HOST:PORT".formatted(key);
  }

  private static boolean canBeDeclared(HostPort address) {
    return HostPort.parseWithPort(address.toString()) != null;
  }

  /** Reports missing standbys by count per name, and missing upstreams if no primary was found. */
  private List<String> buildNotes() {
    List<String> notes = new ArrayList<>();
    if (orderedServers.stream().allMatch(server -> server.facts().inRecovery())) {
      notes.add("No primary was found. Start discovery from the primary's address.");
      notes.addAll(upstreamNotes);
    }
    Map<String, Integer> missingCountByName = new HashMap<>();
    for (Missing missingServer : missing) {
      int remainingCount =
          missingCountByName.computeIfAbsent(
              missingServer.name(), name -> countStreamingStandbys(name) - countFound(name));
      if (remainingCount > 0) {
        notes.add(missingServer.note());
        missingCountByName.put(missingServer.name(), remainingCount - 1);
      }
    }
    return notes;
  }

  private int countStreamingStandbys(String name) {
    return Math.toIntExact(
        orderedServers.stream()
            .flatMap(server -> server.facts().standbys().stream())
            .filter(standby -> standby.applicationName().equals(name))
            .count());
  }

  private int countFound(String name) {
    return Math.toIntExact(
        orderedServers.stream()
            .filter(server -> server.facts().inRecovery() && server.name().equals(name))
            .count());
  }

  /** A name shared by several addresses, such as Debian's {@code 15/main}, cannot be a key. */
  private void enqueueStandby(Standby standby, List<Standby> standbys, int port) {
    String name = standby.applicationName();
    String from = standby.clientAddress();
    HostPort address = null;
    if (standbys.stream()
        .allMatch(
            it -> !it.applicationName().equals(name) || Objects.equals(it.clientAddress(), from))) {
      keys.add(name);
      address = addresses.get(name);
    }
    if (from != null) {
      keys.add(from);
      address = address == null ? addresses.getOrDefault(from, new HostPort(from, port)) : address;
    }
    boolean nameUnambiguous =
        standbys.stream()
            .allMatch(it ->
                it.applicationName().equals(name) || !Objects.equals(it.clientAddress(), from));
    String overrideKey = from == null || !nameUnambiguous ? name : from;
    if (Collections.frequency(standbys, standby) > 1) {
      overrideKey = null;
    }
    if (address == null) {
      missing.add(
          new Missing(
              name,
              "Standby "
                  + name
                  + " streams over a Unix socket, so its address is unknown."
                  + adviceFor(overrideKey)));
      return;
    }
    pendingAddresses.addLast(new CandidateAddress(name, address, overrideKey));
  }

  private List<DiscoveredServer> servers() {
    return orderedServers.stream()
        .map(server ->
            new DiscoveredServer(
                server.name(),
                server.address(),
                replicationAddress(server),
                !server.facts().inRecovery()))
        .toList();
  }

  /** Known only for the primary, from its standbys' WAL receivers. */
  private @Nullable HostPort replicationAddress(Known server) {
    if (server.facts().inRecovery()) {
      return null;
    }
    List<String> standbyNames =
        server.facts().standbys().stream().map(Standby::applicationName).toList();
    return orderedServers.stream()
        .filter(other -> standbyNames.contains(other.name()))
        .map(other -> other.facts().sender())
        .filter(senderAddress -> senderAddress != null && canBeDeclared(senderAddress))
        .findFirst()
        .orElse(null);
  }
}
