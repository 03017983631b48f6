package org.failoverdashboard.regions.internal.servers;

import jakarta.annotation.Resource;
import jakarta.enterprise.concurrent.ManagedExecutorService;
import jakarta.enterprise.context.ApplicationScoped;
import jakarta.inject.Inject;
import java.io.IOException;
import java.net.ConnectException;
import java.net.InetSocketAddress;
import java.net.Socket;
import java.sql.Connection;
import java.sql.SQLException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Queue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.failoverdashboard.common.errors.InvalidInputException.Violation;
import org.failoverdashboard.common.network.HostPort;
import org.failoverdashboard.common.secrets.MissingSecretException;
import org.failoverdashboard.common.time.Time;
import org.failoverdashboard.regions.api.edits.ClusterActivity;
import org.failoverdashboard.regions.api.edits.ServerCheck;
import org.failoverdashboard.regions.api.inventory.Cluster;
import org.failoverdashboard.regions.api.inventory.Credentials;
import org.failoverdashboard.regions.api.inventory.Inventory;
import org.failoverdashboard.regions.api.inventory.Node;
import org.failoverdashboard.regions.api.inventory.NodeId;
import org.failoverdashboard.regions.domain.ClusterChange;
import org.failoverdashboard.regions.domain.DeclaredNode;
import org.failoverdashboard.regions.domain.InventoryDraft;
import org.failoverdashboard.regions.domain.InventoryDraft.SubmittedNode;
import org.failoverdashboard.regions.domain.PasswordSource;
import org.failoverdashboard.regions.domain.ServerSurvey;
import org.failoverdashboard.regions.domain.ServerSurvey.NodeName;
import org.failoverdashboard.regions.internal.secrets.NodePasswords;

/** Queries the servers that an edit affects, under their stored and their submitted settings. */
@ApplicationScoped
public class ServerSurveyor {
  /** The driver starts a platform thread for each login. */
  private static final int MAX_PARALLEL_LOGINS = 200;

  /** After this time, new nodes that need not respond are left unchecked. */
  private static final Duration OPTIONAL_CHECK_LIMIT = Duration.ofSeconds(10);

  private static final int PORT_TIMEOUT_MS = 1_000;

  @Resource(lookup = NodeConnectionValidator.EXECUTOR_NAME)
  private ManagedExecutorService executor;

  @Inject private NodePasswords passwords;
  @Inject private Inventory inventory;
  @Inject private ClusterActivity activity;
  @Inject private Time time;
  private final ServerConnector connector = new ServerConnector();

  /**
   * @param changes the changes that depend on servers
   */
  public ServerSurvey survey(InventoryDraft draft, List<ClusterChange> changes, ServerCheck check) {
    if (changes.isEmpty()) {
      return ServerSurvey.EMPTY;
    }
    // Another instance may have made the last edit.
    inventory.refresh();
    ServerSurvey survey =
        new ServerSurvey(
            new ConcurrentHashMap<>(),
            new ConcurrentHashMap<>(),
            new ConcurrentHashMap<>(),
            byName(activity.respondingServers()),
            ConcurrentHashMap.newKeySet(),
            byName(activity.slotNames()),
            changes.stream()
                .flatMap(it -> inventory.cluster(it.name()).stream())
                .filter(it -> activity.isOurs(it.id()))
                .map(Cluster::name)
                .collect(Collectors.toSet()));
    List<Runnable> queries = new ArrayList<>();
    Map<NodeName, DeclaredNode> stored = new HashMap<>();
    for (ClusterChange change : changes) {
      for (DeclaredNode node : change.nodesBefore()) {
        stored.put(new NodeName(change.name(), node.name()), node);
        queries.add(() -> queryStored(change, node, survey));
      }
    }
    long deadlineNanos = time.nanoTime() + OPTIONAL_CHECK_LIMIT.toNanos();
    for (SubmittedNode node : draft.changedConnections()) {
      NodeName name = new NodeName(node.cluster().name(), node.node().name());
      boolean required = check == ServerCheck.REQUIRED || stored.containsKey(name);
      queries.add(() -> {
        if (required || (check != ServerCheck.NONE && time.nanoTime() - deadlineNanos < 0)) {
          querySubmitted(name, node.node(), stored.getOrDefault(name, node.node()), survey);
        }
      });
    }
    runAll(queries);
    return survey;
  }

  private void runAll(List<Runnable> queries) {
    Queue<Runnable> pending = new ConcurrentLinkedQueue<>(queries);
    Runnable worker =
        () -> Stream.generate(pending::poll).takeWhile(Objects::nonNull).forEach(Runnable::run);
    Stream.generate(() -> CompletableFuture.runAsync(worker, executor))
        .limit(Math.min(queries.size(), MAX_PARALLEL_LOGINS))
        .toList()
        .forEach(CompletableFuture::join);
  }

  private <T> Map<NodeName, T> byName(Map<NodeId, T> values) {
    Map<NodeName, T> named = new HashMap<>();
    for (Cluster cluster : inventory.clusters()) {
      for (Node node : cluster.nodes()) {
        Optional.ofNullable(values.get(node.id()))
            .ifPresent(value -> named.put(new NodeName(cluster.name(), node.name()), value));
      }
    }
    return named;
  }

  private void queryStored(ClusterChange change, DeclaredNode node, ServerSurvey survey) {
    NodeName name = new NodeName(change.name(), node.name());
    try (Connection server =
        connector.open(node.address(), storedCredentials(name, node), inventory.tls())) {
      survey.current().put(name, ServerReportQuery.read(server));
    } catch (SQLException | MissingSecretException _) {
      // The rules treat a node without a report as not responding.
    }
    change
        .nodeAfter(node.name())
        .map(DeclaredNode::replicationAddress)
        // Another host name may work only in the network between the nodes.
        .filter(it -> !it.equals(node.replicationAddress()) && it.host().equals(node.host()))
        .filter(it -> it.port() != change.nodeAfter(node.name()).orElseThrow().port())
        .filter(ServerSurveyor::refusesConnections)
        .ifPresent(_ -> survey.closedReplicationPorts().add(name));
  }

  /** Does not log in, because a stored password is sent only to the node's own address. */
  private static boolean refusesConnections(HostPort address) {
    try (Socket socket = new Socket()) {
      socket.connect(new InetSocketAddress(address.host(), address.port()), PORT_TIMEOUT_MS);
      return false;
    } catch (IOException failure) {
      return failure instanceof ConnectException;
    }
  }

  private void querySubmitted(
      NodeName name, DeclaredNode node, DeclaredNode old, ServerSurvey survey) {
    try {
      String password =
          switch (node.secret()) {
            case PasswordSource.Plain(String plaintext) -> plaintext;
            case PasswordSource.Reference(String reference) -> passwords.resolve(reference);
            case PasswordSource.Stored() -> storedCredentials(name, old).password();
          };
      logIn(name, node, new Credentials(node.user(), password, node.database()), survey);
    } catch (MissingSecretException missing) {
      survey
          .failures()
          .put(name, new Violation("password_reference", String.valueOf(missing.getMessage())));
    }
  }

  private void logIn(
      NodeName name, DeclaredNode node, Credentials credentials, ServerSurvey survey) {
    try (Connection server = connector.open(node.address(), credentials, inventory.tls())) {
      Optional<Violation> unsupported = ServerSupport.checkSupported(node.address(), server);
      if (unsupported.isPresent()) {
        survey.failures().put(name, unsupported.get());
      } else {
        survey.proposed().put(name, ServerReportQuery.read(server));
      }
    } catch (SQLException failure) {
      survey
          .failures()
          .put(name, ConnectionErrorTranslator.translate(failure, node.address(), credentials));
    }
  }

  /** Compares the address, because a concurrent edit may have stored the password for another. */
  private Credentials storedCredentials(NodeName name, DeclaredNode node) {
    return inventory.credentials(
        inventory
            .cluster(name.cluster())
            .flatMap(it -> it.node(name.node()))
            .filter(it -> it.address().equals(node.address()))
            .orElseThrow(() -> new MissingSecretException("no password is stored for this node"))
            .id());
  }
}
