package org.failoverdashboard.client.setup;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.MissingNode;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.Supplier;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.failoverdashboard.client.ClientException;
import org.failoverdashboard.client.JsonTrees;
import org.failoverdashboard.client.setup.ClusterLayout.Member;
import org.failoverdashboard.common.network.CidrRange;
import org.failoverdashboard.common.network.HostPort;
import org.failoverdashboard.regions.api.edits.ClusterDiscovery.DiscoveredCluster;
import org.failoverdashboard.regions.api.edits.DiscoveryForm;
import org.failoverdashboard.regions.api.edits.NodeForm;
import org.failoverdashboard.regions.api.postgres.ServerFacts;
import org.failoverdashboard.regions.api.postgres.TopologyWalker;
import org.failoverdashboard.regions.domain.DiscoveryForms;
import org.jspecify.annotations.Nullable;

/** Finds a cluster's hosts over SSH, and matches them with the inventory. Changes nothing. */
final class ClusterFinder {
  private final OperatorSsh ssh;
  private final SetupOptions options;
  private final JsonNode registeredClusters;
  private final Map<HostPort, HostReport> reportsByAddress = new HashMap<>();
  private final Map<String, String> addressOverrides = new HashMap<>();
  private final Map<String, String> proposedNames = new HashMap<>();
  private final Map<HostPort, HostPort> namedAddresses = new HashMap<>();
  private final ServerAddress server;

  ClusterFinder(OperatorSsh ssh, SetupOptions options, ServerAddress server, JsonNode inventory) {
    this.server = server;
    this.ssh = ssh;
    this.options = options;
    this.registeredClusters = inventory.path("clusters");
  }

  /**
   * @param newName asked only if the cluster is not in the inventory
   */
  ClusterLayout find(Supplier<String> newName) {
    options.addresses.forEach((key, value) -> addressOverrides.put(key, resolveOverride(value)));
    ClusterLayout cluster =
        findFrom(new HostPort(ssh.resolveAlias(server.host()), server.port()), newName);
    cluster.newMembers().forEach(ClusterFinder::requireListening);
    return new ClusterLayout(
        cluster.name(),
        cluster.inventory(),
        cluster.members().stream()
            .map(it -> cluster.newMembers().contains(it) ? withHostName(cluster, it) : it)
            .toList());
  }

  /** Returns the name that discovery proposed for each new node. It remains valid in --regions. */
  Map<String, String> proposedNames() {
    return proposedNames;
  }

  private String resolveOverride(String value) {
    ServerAddress address = ServerAddress.parse(value, server.port());
    if (address.user() != null) {
      throw ClientException.usage(
          "--addresses takes no user. Set it for that host in your SSH configuration.");
    }
    String realHost = ssh.resolveAlias(address.host());
    return (ServerAddress.resolve(address.host()).isEmpty() ? realHost : address.host())
        + ":"
        + address.port();
  }

  private Member withHostName(ClusterLayout cluster, Member member) {
    List<String> taken =
        cluster.membersExcept(member).stream()
            .flatMap(it -> Stream.of(it.name(), it.report().value("host_name")))
            .toList();
    String name =
        NodeNames.choose(
            cluster.name(),
            member.name(),
            member.report().server().map(ServerFacts::ownName).orElse(""),
            member.report().value("host_name"),
            server.isIpAddress(),
            taken);
    proposedNames.put(name, member.name());
    return member.withName(name);
  }

  private static void requireListening(Member member) {
    for (String setting : member.report().values("listen_addresses")) {
      if (!member.needsCopy()
          && setting.matches("(localhost|127\\.0\\.0\\.1|::1|[, ])*")
          && member.ipAddresses().stream().noneMatch(CidrRange::isLoopback)) {
        throw ClientException.refused(
            "%s has listen_addresses = '%s', so no other host can connect. Add its address or '*' to that setting, and restart PostgreSQL."
                .formatted(member.address(), setting));
      }
    }
  }

  static void requireValidHba(HostPort address, HostReport report) {
    if (!report.value("hba_error").isEmpty()) {
      throw ClientException.refused(
          "pg_hba.conf on %s cannot be reloaded: %s. Correct it first."
              .formatted(address.host(), report.value("hba_error")));
    }
  }

  private ClusterLayout findFrom(HostPort start, Supplier<String> newName) {
    Optional<JsonNode> registeredCluster = findByAddress(List.of(start));
    if (options.standbyOf != null) {
      return withNewStandby(options.standbyOf, start, registeredCluster);
    }
    if (registeredCluster.isPresent()) {
      JsonNode cluster = registeredCluster.get();
      return layout(cluster.path("name").asText(), cluster, inventoryMembers(cluster, null));
    }
    registeredCluster =
        findByAddress(
            discoverMembers("node", start).stream()
                .flatMap(ClusterFinder::knownAddresses)
                .toList());
    if (registeredCluster.isEmpty()) {
      String clusterName = newName.get();
      if (findByName(clusterName).isPresent()) {
        throw ClientException.usage(
            "Another cluster is already named %1$s. Choose another name, or add an empty host with --standby-of %1$s."
                .formatted(clusterName));
      }
      return layout(clusterName, MissingNode.getInstance(), discoverMembers(clusterName, start));
    }
    String clusterName = registeredCluster.get().path("name").asText();
    List<Member> members = inventoryMembers(registeredCluster.get(), null);
    Optional<String> startTime = inspect(start).server().map(ServerFacts::startedAt);
    if (members.stream()
        .noneMatch(it -> it.report().server().map(ServerFacts::startedAt).equals(startTime))) {
      members.add(member(unusedNodeName(clusterName, start, members), start, start, false));
    }
    return layout(clusterName, registeredCluster.get(), members);
  }

  /** An earlier setup may have registered a named node by its IP address. */
  private static Stream<HostPort> knownAddresses(Member member) {
    return Stream.concat(
        Stream.of(member.address(), member.replicationAddress()),
        member.ipAddresses().stream().map(ip -> new HostPort(ip, member.address().port())));
  }

  private ClusterLayout withNewStandby(String name, HostPort address, Optional<JsonNode> owner) {
    JsonNode cluster =
        findByName(name)
            .orElseThrow(() ->
                ClientException.usage(
                    "There is no cluster " + name + ". Set up its primary first."));
    if (owner.filter(it -> !it.equals(cluster)).isPresent()) {
      throw ClientException.refused(
          address + " belongs to the cluster " + owner.get().path("name").asText() + ".");
    }
    List<Member> members = inventoryMembers(cluster, address);
    if (owner.isEmpty()) {
      if (!isUnused(inspect(address))) {
        throw ClientException.refused(
            "%s already holds data. If it is a standby of %s, omit --standby-of. Otherwise stop it and empty its data directory."
                .formatted(address, name));
      }
      members.add(member(unusedNodeName(name, address, members), address, address, true));
    }
    return layout(name, cluster, members);
  }

  private static boolean isUnused(HostReport host) {
    return host.value("empty").equals("t")
        && host.values("standby").isEmpty()
        && host.role(SetupAccounts.REWIND_ROLE).isEmpty();
  }

  private List<Member> inventoryMembers(JsonNode cluster, @Nullable HostPort newStandby) {
    List<Member> members = new ArrayList<>();
    for (JsonNode node : cluster.path("nodes")) {
      String name = node.path("name").asText();
      HostPort address = address(node);
      HostPort replicationAddress = replicationAddress(node);
      boolean primary = node.path("role").asText().equals("primary");
      try {
        boolean needsCopy = !primary && address.equals(newStandby) && isUnused(inspect(address));
        members.add(
            primary ? 0 : members.size(), member(name, address, replicationAddress, needsCopy));
      } catch (ClientException e) {
        if (!node.path("maintenance").asBoolean()) {
          throw new ClientException(
              e.status(),
              e.getMessage()
                  + (primary ? "" : "\nTo continue without " + name + ", put it in maintenance."),
              e);
        }
        List<String> resolvedIps = ipAddresses(address, replicationAddress);
        members.add(
            new Member(
                name, address, replicationAddress, resolvedIps, new HostReport(""), true, false));
      }
    }
    return members;
  }

  private List<Member> discoverMembers(String name, HostPort start) {
    ServerFacts startServer =
        inspect(start)
            .server()
            .orElseThrow(() ->
                ClientException.refused(
                    "PostgreSQL is not running at "
                        + start
                        + ". Start it. To make it a new standby, add --standby-of CLUSTER."));
    DiscoveryForm form =
        new DiscoveryForm(
            name,
            start.host(),
            start.port(),
            null,
            null,
            null,
            null,
            "",
            null,
            addressOverrides,
            true);
    TopologyWalker walker = new TopologyWalker(this::queryServer, DiscoveryForms.addresses(form));
    DiscoveredCluster discovered =
        DiscoveryForms.proposal(form, walker.from(start, startServer), true);
    if (startServer.inRecovery()
        && !inspect(start).values("manager").isEmpty()
        && Objects.requireNonNull(discovered.cluster().nodes()).stream()
            .noneMatch(node -> "primary".equals(node.role()))) {
      throw ClientException.refused(
          "Another failover manager runs this server, and no primary was found. A standby cluster is not supported; use 'failover add' to monitor it.");
    }
    if (!discovered.complete()) {
      throw ClientException.failed(
          discovered.notes().stream()
              .filter(note -> !note.contains(" streams as "))
              .collect(Collectors.joining("\n"))
              .replace(
                  "Specify its address under addresses: ",
                  "If the address is wrong, use --addresses "));
    }
    List<NodeForm> nodes = Objects.requireNonNull(discovered.cluster().nodes());
    // The database hosts may be unable to resolve the names, unless they already stream by name.
    boolean streamsByName =
        nodes.stream()
            .filter(node -> "primary".equals(node.role()))
            .noneMatch(node ->
                ServerAddress.isIpAddress(
                    Objects.requireNonNullElse(
                        node.replicationHost(), String.valueOf(node.host()))));
    List<Member> members = new ArrayList<>();
    for (NodeForm node : nodes) {
      HostPort address =
          new HostPort(Objects.requireNonNull(node.host()), Objects.requireNonNull(node.port()));
      HostPort replicationAddress =
          new HostPort(
              Objects.requireNonNullElse(node.replicationHost(), address.host()),
              Objects.requireNonNullElse(node.replicationPort(), address.port()));
      members.add(
          "primary".equals(node.role()) ? 0 : members.size(),
          member(
              Objects.requireNonNull(node.name()),
              named(address),
              streamsByName ? named(replicationAddress) : replicationAddress,
              false));
    }
    return members;
  }

  /**
   * PostgreSQL knows its standbys only by IP address, but certificates usually list only names. An
   * operator who starts with a name therefore gets names, where DNS and SSH know them.
   */
  private HostPort named(HostPort address) {
    if (server.isIpAddress()
        || !ServerAddress.isIpAddress(address.host())
        || addressOverrides.containsValue(address.toString())
        || ServerAddress.resolve(server.host()).stream().allMatch(CidrRange::isLoopback)) {
      return address;
    }
    return namedAddresses.computeIfAbsent(
        address,
        _ ->
            ServerAddress.nameOf(address.host())
                .map(name -> new HostPort(name, address.port()))
                .filter(this::canInspect)
                .orElse(address));
  }

  private boolean canInspect(HostPort address) {
    try {
      inspect(address);
      return true;
    } catch (ClientException _) {
      return false;
    }
  }

  private TopologyWalker.Answer queryServer(HostPort address) {
    try {
      return inspect(named(address))
          .server()
          .<TopologyWalker.Answer>map(TopologyWalker.Answer.Facts::new)
          .orElseGet(() -> new TopologyWalker.Answer.QueryFailed("PostgreSQL is not running"));
    } catch (ClientException failure) {
      return new TopologyWalker.Answer.QueryFailed(
          String.valueOf(failure.getMessage()).replaceFirst("\\.$", ""));
    }
  }

  private static ClusterLayout layout(String name, JsonNode inventory, List<Member> members) {
    if (inventory.hasNonNull("cloudnativepg")
        || members.stream()
            .flatMap(it -> it.report().values("manager").stream())
            .anyMatch(it -> !it.startsWith("Patroni"))) {
      throw ClientException.refused(
          "Another failover manager runs this cluster. Use 'failover add' to monitor it, or see docs/operations/migration.md.");
    }
    ClusterLayout layout =
        new ClusterLayout(name, inventory, List.copyOf(members)).withRunningPrimary();
    ServerFacts primary =
        layout
            .primary()
            .report()
            .server()
            .filter(it -> !it.inRecovery() && !layout.primary().needsCopy())
            .orElseThrow(() ->
                ClientException.refused(
                    name + " has no running primary. Start it or fail over first."));
    String version = layout.primary().report().value("version");
    for (Member member : layout.reachableMembers()) {
      HostReport report = member.report();
      if (!report.value("version").equals(version)) {
        throw ClientException.refused(
            "%s has PostgreSQL %s, but the primary has %s. Install that version."
                .formatted(member.address(), report.value("version"), version));
      }
      if (!member.needsCopy()
          && report
              .server()
              .filter(it -> !it.systemIdentifier().equals(primary.systemIdentifier()))
              .isPresent()) {
        throw ClientException.refused(
            member.address()
                + " runs another database than the primary. Correct the node's address, or stop that server.");
      }
      requireValidHba(member.address(), report);
      if (report.values("host_key").isEmpty()) {
        throw ClientException.refused(
            "No SSH host key was found on "
                + member.address().host()
                + ". Check the output of 'sshd -T' there.");
      }
    }
    return layout;
  }

  private Member member(
      String name, HostPort address, HostPort replicationAddress, boolean needsCopy) {
    HostReport report = inspect(address);
    List<String> resolvedIps = ipAddresses(address, replicationAddress);
    return new Member(name, address, replicationAddress, resolvedIps, report, false, needsCopy);
  }

  private HostReport inspect(HostPort address) {
    return reportsByAddress.computeIfAbsent(
        address,
        _ ->
            new HostReport(
                ssh.run(
                    address.host(),
                    new ShellScript()
                        .set("PORT", address.port())
                        .set("MONITORING_USER", options.user)
                        .render("inspect.sh"),
                    "")));
  }

  private static String unusedNodeName(String cluster, HostPort address, List<Member> members) {
    return Stream.concat(
            Stream.of(address.host().split("\\.", 2)[0])
                .filter(it -> it.matches("[a-z][a-z0-9-]*[a-z0-9]")),
            IntStream.rangeClosed(members.size() + 1, 2 * members.size() + 1)
                .mapToObj(number -> cluster + "-" + number))
        .filter(name -> members.stream().noneMatch(it -> it.name().equals(name)))
        .findFirst()
        .orElseThrow();
  }

  private Optional<JsonNode> findByName(String name) {
    return JsonTrees.findByName(registeredClusters, name);
  }

  private Optional<JsonNode> findByAddress(List<HostPort> addresses) {
    for (JsonNode cluster : registeredClusters) {
      for (JsonNode node : cluster.path("nodes")) {
        if (addresses.contains(address(node)) || addresses.contains(replicationAddress(node))) {
          return Optional.of(cluster);
        }
      }
    }
    return Optional.empty();
  }

  static HostPort address(JsonNode node) {
    return new HostPort(node.path("host").asText(), node.path("port").asInt(5432));
  }

  static HostPort replicationAddress(JsonNode node) {
    return new HostPort(
        node.path("replication_host").asText(address(node).host()),
        node.path("replication_port").asInt(address(node).port()));
  }

  /** A name that only the database hosts can resolve is left out. */
  private static List<String> ipAddresses(HostPort... addresses) {
    Set<String> resolvedAddresses = new TreeSet<>();
    for (HostPort address : addresses) {
      resolvedAddresses.addAll(ServerAddress.resolve(address.host()));
      if (resolvedAddresses.isEmpty()) {
        throw ClientException.failed(
            "Cannot resolve " + address.host() + " for pg_hba.conf. Use its IP address.");
      }
    }
    return List.copyOf(resolvedAddresses);
  }
}
