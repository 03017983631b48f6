package org.failoverdashboard.regions.internal.servers;

import jakarta.annotation.Resource;
import jakarta.enterprise.concurrent.ManagedExecutorDefinition;
import jakarta.enterprise.concurrent.ManagedExecutorService;
import jakarta.enterprise.context.ApplicationScoped;
import jakarta.inject.Inject;
import java.sql.Connection;
import java.sql.SQLException;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.function.Function;
import org.failoverdashboard.common.errors.InvalidInputException;
import org.failoverdashboard.common.errors.InvalidInputException.Violation;
import org.failoverdashboard.common.secrets.MissingSecretException;
import org.failoverdashboard.regions.api.inventory.Credentials;
import org.failoverdashboard.regions.api.inventory.Inventory;
import org.failoverdashboard.regions.api.inventory.NodeId;
import org.failoverdashboard.regions.domain.DeclaredNode;
import org.failoverdashboard.regions.domain.InventoryDraft;
import org.failoverdashboard.regions.domain.PasswordSource;
import org.failoverdashboard.regions.internal.secrets.NodePasswords;

/** Tests the connections to new or changed nodes before they are saved. */
@ApplicationScoped
@ManagedExecutorDefinition(name = NodeConnectionValidator.THREADS, virtual = true)
public class NodeConnectionValidator {
  static final String THREADS = "java:app/concurrent/server-check";

  @Resource(lookup = THREADS)
  private ManagedExecutorService threads;

  @Inject private NodePasswords passwords;
  @Inject private Inventory inventory;
  @Inject private NodeAddressAllowlist addresses;
  private final ServerConnector connector = new ServerConnector();

  /**
   * Validates addresses and password references without connecting.
   *
   * @throws InvalidInputException for each one that is forbidden
   */
  public void refuseForbidden(InventoryDraft draft) {
    ofEach(draft, this::forbidden);
    List<Violation> violations = new ArrayList<>();
    draft
        .changedRouting()
        .forEach((path, clients) -> {
          clients
              .hosts()
              .forEach((field, host) ->
                  addresses
                      .refusal(host)
                      .ifPresent(reason -> violations.add(new Violation(path + field, reason))));
          clients
              .references()
              .forEach((field, text) ->
                  passwords
                      .refusal(text)
                      .ifPresent(reason -> violations.add(new Violation(path + field, reason))));
        });
    InvalidInputException.throwIfAny(violations);
  }

  /**
   * @throws InvalidInputException listing each server that cannot be monitored, with the reason
   */
  public void check(InventoryDraft draft) {
    ofEach(draft, this::check);
  }

  /** Checks all nodes in parallel, because failing DNS lookups are slow. */
  private void ofEach(
      InventoryDraft draft, Function<InventoryDraft.SubmittedNode, Optional<Violation>> question) {
    List<CompletableFuture<Optional<Violation>>> answers =
        draft.changedConnections().stream()
            .map(submittedNode ->
                CompletableFuture.supplyAsync(() -> question.apply(submittedNode), threads))
            .toList();
    List<Violation> violations = new ArrayList<>();
    answers.forEach(answer -> answer.join().ifPresent(violations::add));
    InvalidInputException.throwIfAny(violations);
  }

  private Optional<Violation> forbidden(InventoryDraft.SubmittedNode submittedNode) {
    return addresses
        .refusal(submittedNode.node().address().host())
        .map(reason -> new Violation(submittedNode.path() + "host", reason))
        .or(() -> forbidden(submittedNode.path(), submittedNode.node().secret()));
  }

  private Optional<Violation> forbidden(String path, PasswordSource passwordSource) {
    return passwordSource instanceof PasswordSource.Reference(String text)
        ? passwords.refusal(text).map(reason -> new Violation(path + "password_reference", reason))
        : Optional.empty();
  }

  private Optional<Violation> check(InventoryDraft.SubmittedNode submittedNode) {
    try {
      Credentials credentials = credentials(submittedNode);
      return signIn(submittedNode.node(), credentials)
          .map(wrong -> under(submittedNode.path(), wrong));
    } catch (MissingSecretException missing) {
      return Optional.of(
          new Violation(
              submittedNode.path() + "password_reference", String.valueOf(missing.getMessage())));
    }
  }

  private Optional<Violation> signIn(DeclaredNode node, Credentials credentials) {
    try (Connection connection = connector.open(node.address(), credentials, inventory.tls())) {
      return ServerSupport.refusal(node.address(), connection);
    } catch (SQLException refused) {
      return Optional.of(ConnectionErrorTranslator.explain(refused, node.address(), credentials));
    }
  }

  private static Violation under(String path, Violation wrong) {
    return new Violation(path + wrong.field(), wrong.reason());
  }

  private Credentials credentials(InventoryDraft.SubmittedNode submittedNode) {
    DeclaredNode node = submittedNode.node();
    return switch (node.secret()) {
      case PasswordSource.Plain(String password) ->
          new Credentials(node.user(), password, node.database());
      case PasswordSource.Reference(String text) ->
          new Credentials(node.user(), passwords.resolve(text), node.database());
      case PasswordSource.Stored() ->
          new Credentials(node.user(), stored(submittedNode).password(), node.database());
    };
  }

  private Credentials stored(InventoryDraft.SubmittedNode submittedNode) {
    NodeId id =
        inventory
            .cluster(submittedNode.cluster().name())
            .flatMap(cluster -> cluster.node(submittedNode.node().name()))
            .orElseThrow(() -> new MissingSecretException("no password is stored for this node"))
            .id();
    return inventory.credentials(id);
  }
}
