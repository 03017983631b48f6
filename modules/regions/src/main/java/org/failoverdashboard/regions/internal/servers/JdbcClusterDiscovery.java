package org.failoverdashboard.regions.internal.servers;

import static java.util.Objects.requireNonNullElse;

import jakarta.enterprise.context.ApplicationScoped;
import jakarta.inject.Inject;
import java.io.IOException;
import java.net.DatagramSocket;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.NetworkInterface;
import java.net.SocketException;
import java.sql.Connection;
import java.sql.SQLException;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.failoverdashboard.common.errors.InvalidInputException;
import org.failoverdashboard.common.errors.InvalidInputException.Violation;
import org.failoverdashboard.common.events.Actor;
import org.failoverdashboard.common.network.HostPort;
import org.failoverdashboard.common.secrets.MissingSecretException;
import org.failoverdashboard.regions.api.edits.ClusterDiscovery;
import org.failoverdashboard.regions.api.edits.ClusterForm;
import org.failoverdashboard.regions.api.edits.DiscoveryForm;
import org.failoverdashboard.regions.api.edits.InventoryEdit.CreateCluster;
import org.failoverdashboard.regions.api.edits.InventoryEditor;
import org.failoverdashboard.regions.api.edits.InventoryEditor.Options;
import org.failoverdashboard.regions.api.errors.InventoryConflictException;
import org.failoverdashboard.regions.api.inventory.Credentials;
import org.failoverdashboard.regions.api.inventory.Inventory;
import org.failoverdashboard.regions.api.postgres.NodePrivilege;
import org.failoverdashboard.regions.api.postgres.NodeSetupScript;
import org.failoverdashboard.regions.api.postgres.PrivilegeQueries;
import org.failoverdashboard.regions.api.postgres.ServerFacts;
import org.failoverdashboard.regions.api.postgres.TopologyWalker;
import org.failoverdashboard.regions.api.postgres.TopologyWalker.Answer;
import org.failoverdashboard.regions.domain.DeclaredNode;
import org.failoverdashboard.regions.domain.DiscoveryForms;
import org.failoverdashboard.regions.domain.PasswordSource;
import org.failoverdashboard.regions.internal.secrets.NodePasswords;
import org.jspecify.annotations.Nullable;

/** Discovers a cluster over JDBC, using the same credentials for all servers. */
@ApplicationScoped
public class JdbcClusterDiscovery implements ClusterDiscovery {
  /** Optional privileges that docs/roles.sql does not grant. */
  private static final Set<String> LEFT_OUT =
      Set.of("end-sessions-of-superusers", "read-histories");

  private static final String REFUSED = "Creating the cluster would fail: %s.";

  /** A placeholder, because a dry run records no events. */
  private static final Actor DRY_RUN_ACTOR = Actor.rule("dry-run");

  @Inject Inventory inventory;
  @Inject InventoryEditor editor;
  @Inject NodePasswords passwords;
  @Inject NodeAddressAllowlist addresses;
  private final ServerConnector connector = new ServerConnector();

  @Override
  public DiscoveredCluster discover(DiscoveryForm form) {
    DeclaredNode seed = DiscoveryForms.seed(form);
    Map<String, HostPort> addresses = DiscoveryForms.addresses(form);
    Credentials credentials = new Credentials(seed.user(), password(seed), seed.database());
    FirstAnswer first = firstAnswer(seed.address(), credentials);
    TopologyWalker topologyWalker =
        new TopologyWalker(address -> ask(address, credentials), addresses);
    DiscoveredCluster found =
        DiscoveryForms.proposal(
            form, topologyWalker.from(seed.address(), first.facts()), seesStandbys(first));
    Stream<String> refusals =
        Boolean.FALSE.equals(form.dryRun()) ? Stream.empty() : refusals(found.cluster());
    return new DiscoveredCluster(
        found.cluster(),
        found.complete(),
        Stream.of(found.notes().stream(), missing(first).stream(), refusals)
            .flatMap(notes -> notes)
            .toList());
  }

  /** Returns the errors that creating the cluster would cause. */
  private Stream<String> refusals(ClusterForm cluster) {
    try {
      editor.edit(new CreateCluster(cluster), new Options(true, true), DRY_RUN_ACTOR);
      return Stream.empty();
    } catch (InvalidInputException refused) {
      return refused.violations().stream()
          .map(wrong -> REFUSED.formatted(wrong.field() + " " + wrong.reason()));
    } catch (InventoryConflictException conflict) {
      return Stream.of(REFUSED.formatted(conflict.getMessage()));
    }
  }

  @Override
  public NodeSetupScript setupScript(
      @Nullable String host, @Nullable Integer port, String user, String database) {
    String anywhere = host == null ? "localhost" : host;
    DeclaredNode server =
        DiscoveryForms.seed(
            new DiscoveryForm(
                null, anywhere, port, database, user, null, null, null, null, null, null));
    String own = host == null ? ownAddress() : ownAddress(server.address());
    return NodeSetupScript.of(server.user(), server.database(), own, server.address().port());
  }

  /** Without {@code pg_monitor}, every server appears to have no standbys. */
  private static boolean seesStandbys(FirstAnswer answer) {
    return answer.rights().stream().allMatch(each -> each.given() || !each.right().equals("watch"));
  }

  private record FirstAnswer(ServerFacts facts, List<NodePrivilege> rights) {}

  /** Checks only the first server, because roles are replicated. */
  private static Optional<String> missing(FirstAnswer answer) {
    List<NodePrivilege> missing =
        answer.rights().stream()
            .filter(each -> !each.given() && !LEFT_OUT.contains(each.right()))
            .toList();
    if (missing.isEmpty()) {
      return Optional.empty();
    }
    return Optional.of(
        "The database user lacks the privileges "
            + missing.stream()
                .map(each -> each.neededFor() + " (" + each.grant() + ")")
                .collect(Collectors.joining("; ")));
  }

  private String password(DeclaredNode seed) {
    try {
      return switch (seed.secret()) {
        case PasswordSource.Plain(String password) -> password;
        case PasswordSource.Reference(String text) -> passwords.resolve(text);
        case PasswordSource.Stored() ->
            throw new InvalidInputException(
                "password", "is missing; specify password or password_reference");
      };
    } catch (MissingSecretException missing) {
      throw new InvalidInputException(
          "password_reference", requireNonNullElse(missing.getMessage(), "cannot be resolved"));
    }
  }

  private FirstAnswer firstAnswer(HostPort address, Credentials credentials) {
    addresses
        .refusal(address.host())
        .ifPresent(reason -> {
          throw new InvalidInputException("host", reason);
        });
    try (Connection connection = connector.open(address, credentials, inventory.tls())) {
      Optional<Violation> refusal = ServerSupport.refusal(address, connection);
      if (refusal.isPresent()) {
        throw new InvalidInputException(refusal.get().field(), refusal.get().reason());
      }
      return new FirstAnswer(
          DiscoveryQueries.facts(connection), PrivilegeQueries.query(connection));
    } catch (SQLException refused) {
      Violation violation = ConnectionErrorTranslator.explain(refused, address, credentials);
      throw new InvalidInputException(violation.field(), violation.reason());
    }
  }

  private Answer ask(HostPort address, Credentials credentials) {
    Optional<String> forbidden = addresses.refusal(address.host());
    if (forbidden.isPresent()) {
      return new Answer.QueryFailed(forbidden.get());
    }
    try (Connection connection = connector.open(address, credentials, inventory.tls())) {
      Optional<Violation> refusal = ServerSupport.refusal(address, connection);
      return refusal.isPresent()
          ? new Answer.QueryFailed(refusal.get().reason())
          : new Answer.Facts(DiscoveryQueries.facts(connection));
    } catch (SQLException refused) {
      return new Answer.QueryFailed(
          ConnectionErrorTranslator.explain(refused, address, credentials).reason());
    }
  }

  /**
   * Returns the local address on the route to a server, ignoring NAT. Connecting a datagram socket
   * sends no packets (udp(7)).
   */
  private static String ownAddress(HostPort server) {
    InetSocketAddress there = new InetSocketAddress(server.host(), server.port());
    try (DatagramSocket socket = new DatagramSocket()) {
      socket.connect(there);
      return text(socket.getLocalAddress());
    } catch (IOException | RuntimeException noRoute) {
      return ownAddress();
    }
  }

  /** Returns a local address, falling back to loopback. */
  private static String ownAddress() {
    try {
      return NetworkInterface.networkInterfaces()
          .flatMap(NetworkInterface::inetAddresses)
          .filter(it -> !it.isLoopbackAddress() && !it.isLinkLocalAddress())
          .map(JdbcClusterDiscovery::text)
          .min((one, other) -> Boolean.compare(one.contains(":"), other.contains(":")))
          .orElse("127.0.0.1");
    } catch (SocketException unknown) {
      return "127.0.0.1";
    }
  }

  /** Without the name of the interface, which follows a percent sign. */
  private static String text(InetAddress address) {
    return address.getHostAddress().split("%", 2)[0];
  }
}
