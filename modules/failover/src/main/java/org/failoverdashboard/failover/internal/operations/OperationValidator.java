package org.failoverdashboard.failover.internal.operations;

import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import org.failoverdashboard.common.errors.InvalidInputException;
import org.failoverdashboard.common.errors.InvalidInputException.Violation;
import org.failoverdashboard.common.text.ReasonValidator;
import org.failoverdashboard.core.domain.SwitchoverRules;
import org.failoverdashboard.failover.api.Operation;
import org.failoverdashboard.failover.api.OperationService;
import org.failoverdashboard.failover.api.OperationService.Request;
import org.failoverdashboard.regions.api.inventory.Cluster;
import org.failoverdashboard.regions.api.inventory.Node;
import org.jspecify.annotations.Nullable;

/**
 * Validates an operation request and reports all violations at once.
 *
 * @param overridableGuards the guards that a failover request may override
 */
public record OperationValidator(Set<String> overridableGuards) {
  /**
   * A validated request.
   *
   * @param successor the target cluster; null within one cluster
   */
  public record Checked(Optional<Node> target, @Nullable Cluster successor, String reason) {
    public Checked(Optional<Node> target, String reason) {
      this(target, null, reason);
    }
  }

  /**
   * @throws InvalidInputException with each field and its reason
   */
  Checked validate(Request request, Cluster cluster) {
    List<Violation> violations = new ArrayList<>();
    ReasonValidator.violation(request.reason()).ifPresent(violations::add);
    Optional<Node> target = validateTarget(request, cluster, violations);
    validateOverrides(request, violations);
    InvalidInputException.throwIfAny(violations);
    return new Checked(target, ReasonValidator.stripped(request.reason()));
  }

  private static Optional<Node> validateTarget(
      Request request, Cluster cluster, List<Violation> violations) {
    if (request.target() == null) {
      if (request.kind() == Operation.Kind.ADOPT) {
        violations.add(
            new Violation("target", "is required: name the node to adopt as the primary"));
      }
      return Optional.empty();
    }
    Optional<Node> targetNode = cluster.node(request.target());
    if (targetNode.isEmpty()) {
      violations.add(OperationService.unknownTarget(cluster));
    } else if (request.kind() != Operation.Kind.ADOPT
        && targetNode.get().id().equals(cluster.primary())) {
      violations.add(new Violation("target", request.target() + " is already the primary"));
    }
    return targetNode;
  }

  private void validateOverrides(Request request, List<Violation> violations) {
    Set<String> allowedOverrides =
        switch (request.kind()) {
          case FAILOVER -> overridableGuards;
          case SWITCHOVER, DRILL -> SwitchoverRules.OVERRIDABLE_GUARDS;
          case ADOPT, COMMIT_ALONE -> Set.of();
        };
    validateOverrides(request.overrides(), allowedOverrides, violations);
  }

  /**
   * @throws InvalidInputException if a switchover does not accept one of these overrides
   */
  public static void requireSwitchoverOverrides(List<String> overrides) {
    List<Violation> violations = new ArrayList<>();
    validateOverrides(overrides, SwitchoverRules.OVERRIDABLE_GUARDS, violations);
    InvalidInputException.throwIfAny(violations);
  }

  private static void validateOverrides(
      List<String> overrides, Set<String> allowedOverrides, List<Violation> violations) {
    for (int i = 0; i < overrides.size(); i++) {
      String override = String.valueOf(overrides.get(i));
      if (!allowedOverrides.contains(override)) {
        violations.add(
            new Violation(
                "override[" + i + "]", invalidOverrideMessage(override, allowedOverrides)));
      }
    }
  }

  private static String invalidOverrideMessage(String override, Set<String> allowedOverrides) {
    return allowedOverrides.isEmpty()
        ? override + " cannot be overridden: this operation accepts no overrides"
        : override
            + " cannot be overridden; allowed values: "
            + String.join(", ", allowedOverrides.stream().sorted().toList());
  }
}
