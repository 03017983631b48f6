package org.failoverdashboard.regions.domain;

import static java.util.Objects.requireNonNullElse;

import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.regex.Pattern;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.failoverdashboard.common.errors.InvalidInputException;
import org.failoverdashboard.common.network.HostPort;
import org.failoverdashboard.regions.api.edits.ClusterDiscovery.DiscoveredCluster;
import org.failoverdashboard.regions.api.edits.ClusterForm;
import org.failoverdashboard.regions.api.edits.DiscoveryForm;
import org.failoverdashboard.regions.api.edits.NodeForm;
import org.failoverdashboard.regions.api.postgres.TopologyWalker;
import org.failoverdashboard.regions.api.postgres.TopologyWalker.DiscoveredServer;
import org.jspecify.annotations.Nullable;

/** Validates a discovery request and converts the discovered servers to a cluster form. */
public final class DiscoveryForms {
  private static final int LONGEST_NAME = 63;

  /** The default server names of PostgreSQL and Debian. */
  private static final Pattern NO_NAME = Pattern.compile("node|walreceiver|[0-9-]*(main)?");

  /**
   * Appends {@code application_name}, because the last value of a keyword wins. In a URI, a
   * question mark before the "@" belongs to the password (PostgreSQL's fe-connect.c,
   * conninfo_storeval and conninfo_uri_parse_options).
   */
  private static final String STREAM_AS =
      "SELECT format('ALTER SYSTEM SET primary_conninfo = %%L', c"
          + " || CASE WHEN c !~ '^postgres(ql)?://' THEN ' ' WHEN c ~ '[?&]$' THEN ''"
          + " WHEN strpos(regexp_replace(c, '//[^/@]*@', ''), '?') > 0 THEN '&' ELSE '?' END"
          + " || 'application_name=%s') FROM current_setting('primary_conninfo') c \\gexec"
          + " \\\\ SELECT pg_reload_conf();";

  private DiscoveryForms() {}

  /**
   * Validates and returns the starting node.
   *
   * @throws org.failoverdashboard.common.errors.InvalidInputException with all violations
   */
  public static DeclaredNode seed(DiscoveryForm form) {
    ViolationCollector violationCollector = new ViolationCollector("");
    DeclaredNode seed =
        NodeValidator.read(
            node(form, "seed", "seed", null, form.host(), form.port(), null),
            new FieldValidator(violationCollector, ""));
    violationCollector.throwIfAny();
    return seed;
  }

  /**
   * @throws org.failoverdashboard.common.errors.InvalidInputException when one is not host:port
   */
  public static Map<String, HostPort> addresses(DiscoveryForm form) {
    ViolationCollector violationCollector = new ViolationCollector("");
    Map<String, HostPort> addresses = new HashMap<>();
    requireNonNullElse(form.addresses(), Map.<String, String>of())
        .forEach((name, text) -> {
          HostPort address = NodeValidator.address(text);
          if (address == null) {
            violationCollector.add(
                "addresses." + name, "must be host:port, such as db2.example.com:5432");
          } else {
            addresses.put(name, address);
          }
        });
    violationCollector.throwIfAny();
    return addresses;
  }

  /**
   * @param seesStandbys whether the role has the privilege to see replication connections
   */
  public static DiscoveredCluster proposal(
      DiscoveryForm form, TopologyWalker.Result found, boolean seesStandbys) {
    List<String> notes = new ArrayList<>(found.notes());
    String id = found.systemIdentifier();
    String made = "cluster-" + id.substring(Math.max(0, id.length() - 6));
    String name = requireNonNullElse(form.name(), made);
    Map<String, HostPort> addresses = addresses(form);
    addresses.values().removeAll(found.servers().stream().map(DiscoveredServer::address).toList());
    others(addresses, found.keys(), "valid keys:")
        .ifPresent(said -> notes.add("addresses " + said));
    boolean complete = notes.isEmpty() && seesStandbys;
    List<String> names = names(name, found.servers(), notes);
    Map<String, String> regions = requireNonNullElse(form.regions(), Map.of());
    others(regions, names, "the nodes are")
        .ifPresent(said -> {
          if (complete) {
            throw new InvalidInputException("regions", said);
          }
          notes.add("regions " + said);
        });
    List<NodeForm> nodes =
        IntStream.range(0, names.size())
            .mapToObj(i -> node(form, names.get(i), found.servers().get(i), notes))
            .toList();
    return new DiscoveredCluster(new ClusterForm(name, null, null, null, nodes), complete, notes);
  }

  /** Reports override keys that match nothing. They may refer to a server that was not found. */
  private static Optional<String> others(Map<String, ?> given, List<String> known, String are) {
    Set<String> unknown = new TreeSet<>(given.keySet());
    known.forEach(unknown::remove);
    String names = known.isEmpty() ? "none" : String.join(", ", known);
    return unknown.isEmpty()
        ? Optional.empty()
        : Optional.of(
            "has unknown keys: %s; %s %s".formatted(String.join(", ", unknown), are, names));
  }

  /**
   * Names each node after its application name, its host or a number. Warns about shared
   * application names, because synchronous replication identifies standbys by them.
   */
  private static List<String> names(
      String cluster, List<DiscoveredServer> servers, List<String> notes) {
    List<String> names = new ArrayList<>();
    for (DiscoveredServer server : servers) {
      String name =
          Stream.of(server.name(), hostName(server.address()))
              .map(DiscoveryForms::nodeName)
              .filter(one -> !NO_NAME.matcher(one).matches() && !names.contains(one))
              .filter(
                  one -> servers.stream().filter(it -> nodeName(it.name()).equals(one)).count() < 2)
              .findFirst()
              .orElseGet(() -> numbered(nodeName(cluster), names, servers));
      names.add(name);
      boolean shared =
          servers.stream().filter(it -> !it.primary() && it.name().equals(server.name())).count()
              > 1;
      if (shared && !server.primary()) {
        notes.add(
            "%s streams as %s, as another standby does, so the primary cannot distinguish them. Enabling synchronous replication (lose-nothing) fixes this. Otherwise, run this on the standby in psql: %s"
                .formatted(server.address(), server.name(), STREAM_AS.formatted(name)));
      }
    }
    return names;
  }

  /** Returns the first numbered name that is not in use as a node or application name. */
  private static String numbered(
      String cluster, List<String> names, List<DiscoveredServer> servers) {
    return IntStream.rangeClosed(1, 2 * servers.size())
        .mapToObj(number -> cluster + "-" + number)
        .filter(one -> !names.contains(one))
        .filter(one -> servers.stream().noneMatch(it -> nodeName(it.name()).equals(one)))
        .findFirst()
        .orElseThrow();
  }

  private static String hostName(HostPort address) {
    boolean numeric = address.host().matches("[0-9.]+|.*:.*");
    return numeric || address.host().equals("localhost") ? "" : address.host().split("\\.", 2)[0];
  }

  private static NodeForm node(
      DiscoveryForm form, String name, DiscoveredServer server, List<String> notes) {
    String region = requireNonNullElse(form.regions(), Map.<String, String>of()).get(name);
    if (region == null && form.region() == null) {
      notes.add("Node " + name + " has no region yet. Set region, or add the node under regions.");
    }
    return node(
        form,
        name,
        region == null ? form.region() : region,
        server.primary() ? "primary" : "standby",
        server.address().host(),
        server.address().port(),
        server.replicationAddress());
  }

  private static String nodeName(String found) {
    String name = found.toLowerCase(Locale.ROOT).replaceAll("[^a-z0-9]+", "-");
    String trimmed = name.replaceAll("^-|-$", "");
    String usable = trimmed.isEmpty() ? "node" : trimmed;
    return usable.substring(0, Math.min(usable.length(), LONGEST_NAME));
  }

  private static NodeForm node(
      DiscoveryForm form,
      String name,
      @Nullable String region,
      @Nullable String role,
      @Nullable String host,
      @Nullable Integer port,
      @Nullable HostPort replication) {
    return new NodeForm(
        name,
        region,
        role,
        host,
        port,
        replication == null ? null : replication.host(),
        replication == null ? null : replication.port(),
        null,
        null,
        null,
        form.database(),
        form.user(),
        form.password(),
        form.passwordReference(),
        null);
  }
}
