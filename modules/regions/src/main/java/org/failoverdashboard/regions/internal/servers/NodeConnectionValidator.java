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
import java.util.Map;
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
import org.failoverdashboard.regions.domain.InventoryDraft.SubmittedNode;
import org.failoverdashboard.regions.domain.PasswordSource;
import org.failoverdashboard.regions.internal.secrets.NodePasswords;

/** Tests the connections to new or changed nodes before they are saved. */
@ApplicationScoped
@ManagedExecutorDefinition(name = NodeConnectionValidator.EXECUTOR_NAME, virtual = true)
public class NodeConnectionValidator {
  static final String EXECUTOR_NAME = "java:app/concurrent/server-check";

  @Resource(lookup = EXECUTOR_NAME)
  private ManagedExecutorService executor;

  @Inject private NodePasswords passwords;
  @Inject private Inventory inventory;
  @Inject private NodeAddressAllowlist addressAllowlist;
  private final ServerConnector connector = new ServerConnector();

  /**
   * Validates addresses and password references without connecting.
   *
   * @throws InvalidInputException for each one that is forbidden
   */
  public void refuseForbidden(InventoryDraft draft) {
    checkEachNode(draft, this::checkAllowed);
    List<Violation> violations = new ArrayList<>();
    draft
        .changedRouting()
        .forEach((path, routing) -> {
          violations.addAll(checkFields(path, routing.hosts(), addressAllowlist::rejectionReason));
          violations.addAll(checkFields(path, routing.references(), passwords::refusal));
        });
    InvalidInputException.throwIfAny(violations);
  }

  private static List<Violation> checkFields(
      String path, Map<String, String> fields, Function<String, Optional<String>> rejectionReason) {
    List<Violation> violations = new ArrayList<>();
    fields.forEach((field, value) ->
        rejectionReason
            .apply(value)
            .ifPresent(reason -> violations.add(new Violation(path + field, reason))));
    return violations;
  }

  /**
   * @throws InvalidInputException listing each server that cannot be monitored, with the reason
   */
  public void check(InventoryDraft draft) {
    checkEachNode(draft, this::checkConnection);
  }

  /** Checks all nodes in parallel, because failing DNS lookups are slow. */
  private void checkEachNode(
      InventoryDraft draft, Function<SubmittedNode, Optional<Violation>> check) {
    List<CompletableFuture<Optional<Violation>>> pendingChecks =
        draft.changedConnections().stream()
            .map(submittedNode ->
                CompletableFuture.supplyAsync(() -> check.apply(submittedNode), executor))
            .toList();
    List<Violation> violations = new ArrayList<>();
    pendingChecks.forEach(result -> result.join().ifPresent(violations::add));
    InvalidInputException.throwIfAny(violations);
  }

  private Optional<Violation> checkAllowed(SubmittedNode submittedNode) {
    return addressAllowlist
        .rejectionReason(submittedNode.node().address().host())
        .map(reason -> new Violation(submittedNode.path() + "host", reason))
        .or(() -> checkAllowed(submittedNode.path(), submittedNode.node().secret()));
  }

  private Optional<Violation> checkAllowed(String path, PasswordSource passwordSource) {
    return passwordSource instanceof PasswordSource.Reference(String text)
        ? passwords.refusal(text).map(reason -> new Violation(path + "password_reference", reason))
        : Optional.empty();
  }

  private Optional<Violation> checkConnection(SubmittedNode submittedNode) {
    try {
      Credentials credentials = credentials(submittedNode);
      return tryLogin(submittedNode.node(), credentials)
          .map(violation -> withPathPrefix(submittedNode.path(), violation));
    } catch (MissingSecretException missing) {
      return Optional.of(
          new Violation(
              submittedNode.path() + "password_reference", String.valueOf(missing.getMessage())));
    }
  }

  private Optional<Violation> tryLogin(DeclaredNode node, Credentials credentials) {
    try (Connection connection = connector.open(node.address(), credentials, inventory.tls())) {
      return ServerSupport.checkSupported(node.address(), connection);
    } catch (SQLException failure) {
      return Optional.of(ConnectionErrorTranslator.translate(failure, node.address(), credentials));
    }
  }

  private static Violation withPathPrefix(String path, Violation violation) {
    return new Violation(path + violation.field(), violation.reason());
  }

  private Credentials credentials(SubmittedNode submittedNode) {
    DeclaredNode node = submittedNode.node();
    String password =
        switch (node.secret()) {
          case PasswordSource.Plain(String plaintext) -> plaintext;
          case PasswordSource.Reference(String reference) -> passwords.resolve(reference);
          case PasswordSource.Stored() -> storedCredentials(submittedNode).password();
        };
    return new Credentials(node.user(), password, node.database());
  }

  private Credentials storedCredentials(SubmittedNode submittedNode) {
    NodeId id =
        inventory
            .cluster(submittedNode.cluster().name())
            .flatMap(cluster -> cluster.node(submittedNode.node().name()))
            .orElseThrow(() -> new MissingSecretException("no password is stored for this node"))
            .id();
    return inventory.credentials(id);
  }
}
