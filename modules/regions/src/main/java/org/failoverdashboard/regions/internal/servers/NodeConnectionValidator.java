package org.failoverdashboard.regions.internal.servers;

import jakarta.annotation.Resource;
import jakarta.enterprise.concurrent.ManagedExecutorDefinition;
import jakarta.enterprise.concurrent.ManagedExecutorService;
import jakarta.enterprise.context.ApplicationScoped;
import jakarta.inject.Inject;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.function.Function;
import org.failoverdashboard.common.errors.InvalidInputException;
import org.failoverdashboard.common.errors.InvalidInputException.Violation;
import org.failoverdashboard.regions.domain.InventoryDraft;
import org.failoverdashboard.regions.domain.InventoryDraft.SubmittedNode;
import org.failoverdashboard.regions.domain.PasswordSource;
import org.failoverdashboard.regions.internal.secrets.NodePasswords;

/** Refuses forbidden addresses and password references before any server is contacted. */
@ApplicationScoped
@ManagedExecutorDefinition(name = NodeConnectionValidator.EXECUTOR_NAME, virtual = true)
public class NodeConnectionValidator {
  static final String EXECUTOR_NAME = "java:app/concurrent/server-check";

  @Resource(lookup = EXECUTOR_NAME)
  private ManagedExecutorService executor;

  @Inject private NodePasswords passwords;

  @Inject private NodeAddressAllowlist addressAllowlist;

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
}
