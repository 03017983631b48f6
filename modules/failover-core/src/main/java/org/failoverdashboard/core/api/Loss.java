package org.failoverdashboard.core.api;

import java.util.List;
import java.util.Optional;
import java.util.stream.Collectors;
import org.failoverdashboard.monitoring.api.sql.ServerSettings;
import org.failoverdashboard.regions.api.text.Amounts;

/** What a promotion may lose of what the old primary had acknowledged. */
public sealed interface Loss {
  /** Nothing: the new primary has everything that the old one wrote, as after a switchover. */
  record None() implements Loss {}

  /**
   * Only what did not wait for a standby: every commit that did is on a node whose position was
   * read (R + W &gt; N). Any session may turn waiting off for itself, or end its wait, and no
   * server tells of that (PostgreSQL manual, 19.5.1 and 26.2.8); so this is the most that can be
   * said.
   *
   * @param knownBytes as of {@link AtRisk}; 0 where nobody is known to be exempt
   */
  record Unwaited(long knownBytes, List<String> exempt) implements Loss {
    public Unwaited {
      exempt = List.copyOf(exempt);
    }
  }

  /**
   * It cannot be excluded.
   *
   * @param knownBytes WAL in bytes the primary was known to have written beyond the candidate; what
   *     it wrote after it was last seen comes on top
   * @param why why the quorum does not exclude it
   */
  record AtRisk(long knownBytes, String why) implements Loss {}

  /** In bytes; 0 when none are known. */
  default long bytes() {
    return switch (this) {
      case None _ -> 0;
      case Unwaited unwaited -> unwaited.knownBytes();
      case AtRisk risk -> risk.knownBytes();
    };
  }

  /** Those who are set not to wait for a standby, as {@code ALTER} names them. */
  default List<String> exempt() {
    return List.of();
  }

  /** Whether something may be lost that its owner meant to be safe. */
  default boolean isAtRisk() {
    return this instanceof AtRisk;
  }

  /** Whether all that was acknowledged is proved to be kept, but for sessions that nobody knows. */
  default boolean isExcluded() {
    return !isAtRisk() && exempt().isEmpty();
  }

  /**
   * Why the old primary may go on acknowledging clients once its standbys are cut from it, a
   * clause; empty where that stops them. A subscription is no client: it waits for nobody unless it
   * is told to (PostgreSQL manual, CREATE SUBSCRIPTION, {@code synchronous_commit}).
   */
  default Optional<String> whyUnstopped() {
    return switch (this) {
      case None _ -> Optional.empty();
      case Unwaited(long _, List<String> exempt) ->
          Optional.of(
                  ServerSettings.waitingForNobody(exempt).stream()
                      .filter(owner -> !owner.startsWith("SUBSCRIPTION "))
                      .collect(Collectors.joining(", ")))
              .filter(owners -> !owners.isEmpty())
              .map(owners -> "these do not wait for a standby: " + owners);
      case AtRisk risk -> Optional.of(risk.why());
    };
  }

  /** A sentence for people. */
  default String sentence() {
    return switch (this) {
      case None _ -> "nothing acknowledged is lost";
      case Unwaited(long _, List<String> exempt) when exempt.isEmpty() ->
          "nothing acknowledged is lost, unless a session chose not to wait for a standby";
      case Unwaited(long _, List<String> exempt) ->
          "nothing acknowledged is lost, except to those who do not wait for a standby: "
              + String.join(", ", exempt);
      case AtRisk risk when risk.knownBytes() == 0 -> "an unknown amount is at risk: " + risk.why();
      case AtRisk risk ->
          "at least " + Amounts.bytes(risk.knownBytes()) + " at risk: " + risk.why();
    };
  }
}
