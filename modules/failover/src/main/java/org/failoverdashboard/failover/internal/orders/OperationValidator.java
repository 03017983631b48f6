package org.failoverdashboard.failover.internal.orders;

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

/** Validates an operation request and reports all violations at once. */
public final class OperationValidator {
  private final Set<String> liftable;

  /**
   * @param liftable the guards that a failover request may override
   */
  public OperationValidator(Set<String> liftable) {
    this.liftable = liftable;
  }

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
  Checked check(Request request, Cluster cluster) {
    List<Violation> wrong = new ArrayList<>();
    ReasonValidator.violation(request.reason()).ifPresent(wrong::add);
    Optional<Node> target = target(request, cluster, wrong);
    lifts(request, wrong);
    InvalidInputException.throwIfAny(wrong);
    return new Checked(target, ReasonValidator.stripped(request.reason()));
  }

  private static Optional<Node> target(Request request, Cluster cluster, List<Violation> wrong) {
    if (request.target() == null) {
      if (request.kind() == Operation.Kind.ADOPT) {
        wrong.add(new Violation("target", "is required: name the node to adopt as the primary"));
      }
      return Optional.empty();
    }
    Optional<Node> named = cluster.node(request.target());
    if (named.isEmpty()) {
      wrong.add(OperationService.unknownTarget(cluster));
    } else if (request.kind() != Operation.Kind.ADOPT
        && named.get().id().equals(cluster.primary())) {
      wrong.add(new Violation("target", request.target() + " is already the primary"));
    }
    return named;
  }

  private void lifts(Request request, List<Violation> wrong) {
    Set<String> known =
        switch (request.kind()) {
          case FAILOVER -> liftable;
          case SWITCHOVER, DRILL -> SwitchoverRules.OVERRIDABLE;
          case ADOPT, COMMIT_ALONE -> Set.of();
        };
    for (int i = 0; i < request.lifts().size(); i++) {
      String lifted = request.lifts().get(i);
      if (!known.contains(lifted)) {
        wrong.add(new Violation("override[" + i + "]", unknown(lifted, known)));
      }
    }
  }

  private static String unknown(String lifted, Set<String> known) {
    return known.isEmpty()
        ? lifted + " cannot be overridden: this operation accepts no overrides"
        : lifted
            + " cannot be overridden; allowed values: "
            + String.join(", ", known.stream().sorted().toList());
  }
}
