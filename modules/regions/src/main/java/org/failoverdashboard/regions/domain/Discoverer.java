package org.failoverdashboard.regions.domain;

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
import org.failoverdashboard.regions.api.network.HostPort;
import org.failoverdashboard.regions.domain.ServerFacts.Standby;
import org.jspecify.annotations.Nullable;

/**
 * Walks from one server of a cluster to all others: upwards to the primary as {@code
 * pg_stat_wal_receiver} says, downwards to the standbys as {@code pg_stat_replication} says.
 *
 * <p>Servers are told apart by the start of their postmasters, never by a name: Debian gives all of
 * a cluster the {@code cluster_name} {@code 15/main}, and without one every standby streams as
 * {@code walreceiver} (PostgreSQL's walreceiver.c).
 */
public final class Discoverer {
  private static final int MOST_SERVERS = 100;

  /** Asks a server what it is. */
  @FunctionalInterface
  public interface Question {
    /**
     * @return the facts, or why there are none
     */
    Answer ask(HostPort address);
  }

  /** What came of a question. */
  public sealed interface Answer {
    record Facts(ServerFacts facts) implements Answer {}

    record Silence(String reason) implements Answer {}
  }

  /**
   * A server that was found.
   *
   * @param name under which it streams, or as it calls itself; others may have the same, and it may
   *     be empty
   * @param replicationAddress from where others stream from it; null when none was seen doing so
   */
  public record Found(
      String name, HostPort address, @Nullable HostPort replicationAddress, boolean primary) {}

  /**
   * All that was found, and sentences on what was not.
   *
   * @param keys by which addresses can be given for what streams there
   */
  public record Result(
      String systemIdentifier, List<Found> servers, List<String> notes, List<String> keys) {}

  /**
   * Where another server may be.
   *
   * @param name of a standby; null for who is above one
   * @param key by which another address can be given for it alone; null where none can
   */
  private record Lead(@Nullable String name, HostPort address, @Nullable String key) {
    /** Standbys that share both cannot be told apart. */
    List<String> place() {
      return List.of(String.valueOf(name), address.toString());
    }
  }

  /** A standby that was not found where it was looked for; by another way it may have been. */
  private record Missing(String name, String note) {}

  /** A server that answered. */
  private record Known(String name, HostPort address, ServerFacts facts) {}

  private final Question question;
  private final Map<String, HostPort> addresses;
  private final Deque<Lead> leads = new ArrayDeque<>();
  private final Set<List<String>> followed = new HashSet<>();
  private final Set<String> keys = new TreeSet<>();
  private final Map<String, Known> known = new HashMap<>();
  private final List<Known> inOrder = new ArrayList<>();
  private final List<Missing> missing = new ArrayList<>();
  private final List<String> endsOfTheWayUp = new ArrayList<>();

  /**
   * @param addresses of standbys that are not reached where they come from, by their names or by
   *     the addresses that they come from
   */
  public Discoverer(Question question, Map<String, HostPort> addresses) {
    this.question = question;
    this.addresses = Map.copyOf(addresses);
  }

  /**
   * @param seed the server to begin with, which answered {@code first}
   */
  public Result from(HostPort seed, ServerFacts first) {
    met(new Lead(null, seed, seed.host()), first);
    while (!leads.isEmpty() && inOrder.size() < MOST_SERVERS) {
      Lead lead = leads.removeFirst();
      if (followed.add(lead.place())) {
        follow(lead, first.systemIdentifier());
      } else if (lead.name() != null) {
        lost(
            new Lead(lead.name(), lead.address(), null),
            "another one of that name was looked for there");
      }
    }
    leads.removeIf(lead -> followed.contains(lead.place()));
    List<String> notes = notes();
    if (!leads.isEmpty()) {
      notes.add(
          "The search ended after %d servers, and %d more may belong to it. Declare those as its nodes."
              .formatted(MOST_SERVERS, leads.size()));
    }
    return new Result(first.systemIdentifier(), servers(), List.copyOf(notes), List.copyOf(keys));
  }

  private void follow(Lead lead, String systemIdentifier) {
    if (!canBeDeclared(lead.address())) {
      lost(lead, "a node needs a host name or an IPv4 address");
      return;
    }
    switch (question.ask(lead.address())) {
      case Answer.Silence(String reason) -> lost(lead, reason);
      case Answer.Facts(ServerFacts facts)
          when !facts.systemIdentifier().equals(systemIdentifier) ->
          lost(lead, "another cluster's server answers there");
      case Answer.Facts(ServerFacts facts) -> met(lead, facts);
    }
  }

  private void met(Lead lead, ServerFacts facts) {
    Known before = known.get(facts.startedAt());
    if (before != null) {
      reachedAgain(lead, before);
      return;
    }
    String name = lead.name() == null ? facts.ownName() : lead.name();
    Known server = new Known(name, lead.address(), facts);
    known.put(facts.startedAt(), server);
    inOrder.add(server);
    HostPort sender = facts.sender();
    if (sender != null) {
      keys.add(sender.host());
      // Whoever was found by its upstream needs no way there, which may be by an inner address.
      if (lead.name() == null) {
        leads.addFirst(new Lead(null, sender, sender.host()));
      }
    }
    facts.standbys().forEach(standby -> leadTo(standby, facts.standbys(), lead.address().port()));
  }

  /** Where a standby was looked for there may be its primary, or a server that knew no name. */
  private void reachedAgain(Lead lead, Known before) {
    String name = lead.name();
    if (name != null && name.equals(before.name()) && before.facts().inRecovery()) {
      return;
    }
    if (name != null && before.facts().inRecovery() && before.facts().streamsAs() == null) {
      Known named = new Known(name, before.address(), before.facts());
      known.put(before.facts().startedAt(), named);
      inOrder.replaceAll(server -> server.equals(before) ? named : server);
      return;
    }
    lost(lead, called(before) + " answers there");
  }

  private static String called(Known server) {
    return server.facts().inRecovery() ? server.name() : "its primary";
  }

  private void lost(Lead lead, String reason) {
    String name = lead.name();
    String who = name == null ? "The server" : "Standby " + name;
    String note =
        "%s was not found at %s: %s.".formatted(who, lead.address(), reason) + advice(lead.key());
    if (name != null) {
      missing.add(new Missing(name, note));
      return;
    }
    endsOfTheWayUp.add(note);
    // What is given for its host may be meant for a standby that runs there too: it comes second.
    HostPort given = lead.key() == null ? null : addresses.get(lead.key());
    if (given != null) {
      leads.addFirst(new Lead(null, given, lead.key()));
    }
  }

  private static String advice(@Nullable String key) {
    return key == null
        ? " Several of that name come from there: give each its application_name."
        : " Say where it is under addresses: %s=HOST:PORT".formatted(key);
  }

  private static boolean canBeDeclared(HostPort address) {
    return NodeCheck.address(address.toString()) != null;
  }

  /**
   * Of standbys of one name, as many are missing as stream under it and were not found. Whoever is
   * above one was found if the primary was.
   */
  private List<String> notes() {
    List<String> notes = new ArrayList<>();
    if (inOrder.stream().allMatch(server -> server.facts().inRecovery())) {
      notes.add("No primary was found: begin with its address.");
      notes.addAll(endsOfTheWayUp);
    }
    Map<String, Integer> left = new HashMap<>();
    for (Missing one : missing) {
      int more = left.computeIfAbsent(one.name(), name -> streaming(name) - found(name));
      if (more > 0) {
        notes.add(one.note());
        left.put(one.name(), more - 1);
      }
    }
    return notes;
  }

  private int streaming(String name) {
    return Math.toIntExact(
        inOrder.stream()
            .flatMap(server -> server.facts().standbys().stream())
            .filter(standby -> standby.applicationName().equals(name))
            .count());
  }

  private int found(String name) {
    return Math.toIntExact(
        inOrder.stream()
            .filter(server -> server.facts().inRecovery() && server.name().equals(name))
            .count());
  }

  /** A name that streams from several addresses, as Debian's {@code 15/main}, is nobody's key. */
  private void leadTo(Standby standby, List<Standby> all, int port) {
    String name = standby.applicationName();
    String from = standby.clientAddress();
    HostPort address = null;
    if (all.stream()
        .allMatch(
            it -> !it.applicationName().equals(name) || Objects.equals(it.clientAddress(), from))) {
      keys.add(name);
      address = addresses.get(name);
    }
    if (from != null) {
      keys.add(from);
      address = address == null ? addresses.getOrDefault(from, new HostPort(from, port)) : address;
    }
    boolean alone =
        all.stream()
            .allMatch(it ->
                it.applicationName().equals(name) || !Objects.equals(it.clientAddress(), from));
    String key = from == null || !alone ? name : from;
    if (Collections.frequency(all, standby) > 1) {
      key = null;
    }
    if (address == null) {
      missing.add(
          new Missing(name, "Standby " + name + " streams from its own host." + advice(key)));
      return;
    }
    leads.addLast(new Lead(name, address, key));
  }

  private List<Found> servers() {
    return inOrder.stream()
        .map(server ->
            new Found(
                server.name(),
                server.address(),
                replicationAddress(server),
                !server.facts().inRecovery()))
        .toList();
  }

  /** Only the primary's is sure: its standbys name it. */
  private @Nullable HostPort replicationAddress(Known server) {
    if (server.facts().inRecovery()) {
      return null;
    }
    List<String> standbys =
        server.facts().standbys().stream().map(Standby::applicationName).toList();
    return inOrder.stream()
        .filter(other -> standbys.contains(other.name()))
        .map(other -> other.facts().sender())
        .filter(sender -> sender != null && canBeDeclared(sender))
        .findFirst()
        .orElse(null);
  }
}
