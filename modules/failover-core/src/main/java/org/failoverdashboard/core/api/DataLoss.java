package org.failoverdashboard.core.api;

import java.util.List;
import java.util.Optional;
import java.util.stream.Collectors;
import org.failoverdashboard.common.text.UnitFormat;
import org.failoverdashboard.monitoring.api.sql.ServerSettingsSql;
import org.jspecify.annotations.Nullable;

/** An estimate of the acknowledged commits that a promotion may lose. */
public sealed interface DataLoss {
  /** No loss: the new primary has all WAL of the former primary, as after a switchover. */
  record None() implements DataLoss {}

  /**
   * Only asynchronous commits can be lost: every synchronous commit is on a node whose position was
   * read (R + W &gt; N). No stronger guarantee is possible, because any session can disable or
   * cancel its wait undetected (PostgreSQL manual, 19.5.1 and 26.2.8).
   *
   * @param knownBytes as in {@link AtRisk}; 0 if no exemption is known
   */
  record Unwaited(long knownBytes, List<String> exempt) implements DataLoss {
    public Unwaited {
      exempt = List.copyOf(exempt);
    }
  }

  /**
   * The lease gate kept the acknowledged WAL within a limit of the candidate's position. Its lease
   * ends before the promotion, so the former primary acknowledges no later commit.
   *
   * @param knownBytes as in {@link AtRisk}, up to the limit
   */
  record Bounded(long knownBytes, long limitBytes) implements DataLoss {}

  /**
   * Data loss cannot be ruled out.
   *
   * @param knownBytes the WAL that the candidate is known to lack; the primary may have written
   *     more after its last probe
   * @param why why the quorum does not rule out a loss
   */
  record AtRisk(long knownBytes, String why) implements DataLoss {}

  /** Classifies an estimate without its size, which changes with every write. */
  static String category(@Nullable DataLoss loss) {
    if (loss == null) {
      return "unknown";
    }
    if (loss instanceof Bounded bounded) {
      return "at most " + bounded.limitBytes();
    }
    return loss.isAtRisk()
        ? "at risk"
        : "excluded except for " + loss.exempt().stream().sorted().toList();
  }

  /** Returns the known loss in bytes; 0 if none is known. */
  default long bytes() {
    return switch (this) {
      case None _ -> 0;
      case Unwaited unwaited -> unwaited.knownBytes();
      case Bounded bounded -> bounded.knownBytes();
      case AtRisk risk -> risk.knownBytes();
    };
  }

  /** Returns the roles, databases and subscriptions that are exempt from synchronous commit. */
  default List<String> exempt() {
    return List.of();
  }

  /** Whether commits may be lost that did not opt out of synchronous commit. */
  default boolean isAtRisk() {
    return this instanceof AtRisk || this instanceof Bounded;
  }

  /** Whether data loss is ruled out, except for sessions that opted out undetected. */
  default boolean isExcluded() {
    return !isAtRisk() && exempt().isEmpty();
  }

  /**
   * Returns a clause that says why the former primary could still acknowledge commits after its
   * standbys are detached; empty if it could not. Subscriptions are ignored: they are not clients,
   * and they commit asynchronously by default (PostgreSQL manual, CREATE SUBSCRIPTION).
   */
  default Optional<String> splitBrainRisk() {
    return switch (this) {
      case None _, Bounded _ -> Optional.empty();
      case Unwaited(long _, List<String> exemptions) ->
          Optional.of(
                  ServerSettingsSql.asynchronousOwners(exemptions).stream()
                      .filter(owner -> !owner.startsWith("SUBSCRIPTION "))
                      .collect(Collectors.joining(", ")))
              .filter(owners -> !owners.isEmpty())
              .map(owners -> "synchronous commit is disabled for " + owners);
      case AtRisk risk -> Optional.of(risk.why());
    };
  }

  /**
   * Whether a failover first waits for {@code data_loss_delay_ms}, because a primary that restarts
   * loses nothing. The gate exists to replace an isolated primary promptly.
   *
   * @param unresponsive whether the primary is silent, instead of known to have stopped
   */
  default boolean delaysFailover(boolean unresponsive) {
    return !isExcluded() && !(unresponsive && this instanceof Bounded);
  }

  /** Describes the estimate for users. */
  default String describe() {
    return switch (this) {
      case None _ -> "no acknowledged commit is lost";
      case Unwaited(long _, List<String> exemptions) when exemptions.isEmpty() ->
          "no acknowledged commit is lost, unless a session skipped or canceled its wait";
      case Unwaited(long _, List<String> exemptions) ->
          "no acknowledged commit is lost, except where synchronous commit is reduced"
              + " or disabled: "
              + String.join(", ", exemptions);
      case Bounded bounded ->
          "at most "
              + UnitFormat.bytes(bounded.limitBytes())
              + " of acknowledged WAL is lost, unless a session skipped or canceled its wait";
      case AtRisk risk when risk.knownBytes() == 0 ->
          "an unknown amount of data is at risk: " + risk.why();
      case AtRisk risk ->
          "at least " + UnitFormat.bytes(risk.knownBytes()) + " of WAL is at risk: " + risk.why();
    };
  }
}
