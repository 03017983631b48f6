package org.failoverdashboard.core.plan;

import java.time.Duration;
import java.util.HashMap;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Supplier;
import org.failoverdashboard.core.api.DataLoss;
import org.failoverdashboard.core.api.FailoverStep;
import org.failoverdashboard.core.api.GuardVeto;
import org.failoverdashboard.core.api.HookStatus;
import org.failoverdashboard.core.api.PreFailoverTopology;
import org.failoverdashboard.core.domain.DataLossEstimator;
import org.failoverdashboard.regions.api.hooks.Hook;
import org.failoverdashboard.regions.api.inventory.Node;

/**
 * Applies the fence command and the hooks to one attempt of a failover or switchover.
 *
 * <p>Invariant: each command ends before the record that depends on it is written. A new leader
 * instance therefore repeats an interrupted command, and never repeats the fence command for a
 * recorded promotion.
 */
final class FailoverHooks {

  static final String FENCE_FAILED_RULE = "fence-failed";

  /** Renewed at each poll of a running command. */
  private static final Duration SQL_FENCE_RETRY_INTERVAL = Duration.ofSeconds(1);

  /** The reason not to promote. */
  record Refusal(String rule, String reason) {}

  private final FailoverClaim claim;
  private final PreFailoverTopology topology;
  private final FailoverAdvisor advisor;
  private final StepAuthorizer authorizer;
  private final FormerPrimaryFencer sqlFencer;

  private boolean fencedByCommand;
  private Runnable beforeFailureHook = () -> {};

  FailoverHooks(
      FailoverClaim claim,
      FailoverAdvisor advisor,
      StepAuthorizer authorizer,
      FormerPrimaryFencer sqlFencer) {
    this.claim = claim;
    this.topology = claim.topology();
    this.advisor = advisor;
    this.authorizer = authorizer;
    this.sqlFencer = sqlFencer;
  }

  boolean isConfigured(Hook hook) {
    return advisor.hooks().has(hook, topology.cluster());
  }

  /** Whether the fence command succeeded in this attempt. */
  boolean hasFenced() {
    return fencedByCommand;
  }

  /** A switchover never runs the fence command, even if it continues as a failover. */
  private boolean mayFence() {
    return claim.target() == null && isConfigured(Hook.FENCE);
  }

  /** Selection may assume a stopped primary, because {@link #approve} enforces that. */
  FailoverClaim claimForSelection() {
    return mayFence() ? claim.withPrimaryMayLive(false) : claim;
  }

  /**
   * Whether the SQL fence must wait for {@link #approve}. An unanswered attempt cannot be rolled
   * back, so a refused failover would stay open and block a manual one.
   */
  boolean defersSqlFence() {
    return (isConfigured(Hook.FENCE) || isConfigured(Hook.BEFORE_PROMOTION))
        && topology.mayLive()
        && !advisor.isResponding(topology.oldPrimary());
  }

  /**
   * Runs the before-promotion hook, then the fence command if the former primary could still
   * acknowledge commits.
   *
   * @param guards evaluated again after each command, because the cluster may be paused meanwhile
   */
  Optional<Refusal> approve(Node candidate, DataLoss loss, Supplier<Optional<GuardVeto>> guards)
      throws FailoverLogException, InterruptedException {

    Supplier<Optional<Refusal>> guardCheck =
        () -> guards.get().map(veto -> new Refusal("vetoed", veto.reason()));
    Optional<Refusal> refusal = guardCheck.get();
    if (refusal.isEmpty() && isConfigured(Hook.BEFORE_PROMOTION)) {
      refusal = beforePromotion(candidate).or(guardCheck);
    }
    if (refusal.isEmpty() && mayFence() && !fencedByCommand && loss.splitBrainRisk().isPresent()) {
      refusal = runFenceCommand(candidate, loss).or(guardCheck);
    }
    return refusal;
  }

  Optional<Refusal> beforePromotion(Node candidate)
      throws FailoverLogException, InterruptedException {
    if (!isConfigured(Hook.BEFORE_PROMOTION)) {
      return Optional.empty();
    }
    confirmLease(candidate);
    return runHook(Hook.BEFORE_PROMOTION, Hook.values("new_primary", candidate))
        .map(error -> new Refusal(HookStatus.VETOED_RULE, error));
  }

  void afterPromotion(Node primary) throws FailoverLogException, InterruptedException {
    if (isConfigured(Hook.AFTER_PROMOTION)) {
      runHook(Hook.AFTER_PROMOTION, Hook.values("new_primary", primary));
    }
  }

  /** Sets an action that runs after the rollback, if an after-failure hook follows. */
  void setBeforeFailureHook(Runnable action) {
    beforeFailureHook = action;
  }

  void afterFailure(String rule) throws FailoverLogException, InterruptedException {
    if (isConfigured(Hook.AFTER_FAILURE)) {
      beforeFailureHook.run();
      runHook(Hook.AFTER_FAILURE, Map.of("rule", rule));
    }
  }

  private Optional<Refusal> runFenceCommand(Node candidate, DataLoss loss)
      throws FailoverLogException, InterruptedException {
    confirmLease(candidate);
    Node primary = topology.fenceablePrimary().orElse(null);
    Optional<String> error =
        primary == null
            ? Optional.of(
                "the fence command was not run, because the primary is in maintenance or was deleted")
            : runHook(Hook.FENCE, Hook.values("node", primary));
    fencedByCommand = error.isEmpty();
    return error.flatMap(reason ->
        DataLossEstimator.refused(loss, topology, topology.cluster().policy())
            .map(refusal -> new Refusal(FENCE_FAILED_RULE, reason + "; " + refusal.reason())));
  }

  /** Renewing the intent of an earlier step fails unless this instance holds the lease. */
  private void confirmLease(Node candidate) throws FailoverLogException {
    authorizer.confirmIntent(FailoverStep.DETACH, candidate);
  }

  private Optional<String> runHook(Hook hook, Map<String, String> hookValues)
      throws FailoverLogException, InterruptedException {
    Map<String, String> placeholderValues = new HashMap<>(hookValues);
    placeholderValues.put("cluster", topology.cluster().name());
    placeholderValues.put("operation", operationName());
    placeholderValues.put("incident", claim.incident().toString());
    placeholderValues.put("term", Long.toString(claim.term()));
    topology
        .cluster()
        .node(topology.oldPrimary())
        .ifPresent(node -> placeholderValues.putAll(Hook.values("old_primary", node)));
    AtomicBoolean stillLeader = new AtomicBoolean(true);
    Optional<String> error =
        advisor
            .hooks()
            .run(
                hook,
                claim,
                placeholderValues,
                () -> {
                  if (hook != Hook.AFTER_FAILURE) {
                    fenceReturnedPrimary();
                  }
                  stillLeader.set(advisor.isLeader());
                  return stillLeader.get();
                });
    if (!stillLeader.get()) {
      throw new FailoverLogException(
          FailoverLogException.Kind.NOT_LEADING,
          "the " + hook.label() + " was canceled, because this instance is no longer the leader");
    }
    return error;
  }

  /**
   * A primary that returns during a slow command or replay must not accept writes that would be
   * lost.
   */
  void fenceReturnedPrimary() {
    if ((claim.target() == null || sqlFencer.wasAttempted())
        && advisor.isResponding(topology.oldPrimary())) {
      sqlFencer.tryToFence();
      sqlFencer.retryFor(SQL_FENCE_RETRY_INTERVAL);
    }
  }

  private String operationName() {
    if (claim.target() != null) {
      return "switchover";
    }
    return topology.request() == null ? "failover" : "manual-failover";
  }
}
