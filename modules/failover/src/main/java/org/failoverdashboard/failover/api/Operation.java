package org.failoverdashboard.failover.api;

import com.fasterxml.jackson.annotation.JsonProperty;
import java.time.Instant;
import java.util.List;
import java.util.UUID;
import org.failoverdashboard.common.events.Actor;
import org.jspecify.annotations.Nullable;

/**
 * A user-requested operation, such as a switchover, and its result.
 *
 * @param cluster the cluster's name
 * @param target the standby's name; null for the best candidate
 * @param overrides the overridden guards
 * @param expiresAt the latest start
 * @param endedAt null while pending or running
 * @param rule the rule that allowed or refused it; null while pending
 * @param outcome a description of the result; null while pending
 * @param incident null until started
 * @param term the new term; null until started
 * @param newPrimary null until published
 * @param steps sorted by their latest intent
 * @param approval null if none is required
 * @param expectedOutageMs the predicted write outage of a switchover; otherwise null
 * @param outageMs the measured write outage; null until it has ended
 * @param progress the remaining WAL and time while it waits for replay; otherwise null
 */
public record Operation(
    UUID id,
    String cluster,
    Kind kind,
    State state,
    @Nullable String target,
    @JsonProperty("lifts") List<String> overrides,
    String reason,
    @JsonProperty("ordered_by") Actor requestedBy,
    @JsonProperty("ordered_at") Instant requestedAt,
    Instant expiresAt,
    @Nullable Instant endedAt,
    @Nullable String rule,
    @Nullable String outcome,
    @Nullable UUID incident,
    @Nullable Long term,
    @Nullable String newPrimary,
    List<Step> steps,
    @Nullable Approval approval,
    @Nullable Long expectedOutageMs,
    @Nullable Long outageMs,
    @Nullable String progress) {

  public enum Kind {
    SWITCHOVER,
    FAILOVER,
    /** A test switchover, reversed once the former primary has rejoined. */
    DRILL,
    /** Publishes the named node as the primary. */
    ADOPT,
    /** Lets the primary acknowledge commits without its unavailable synchronous standbys. */
    COMMIT_ALONE
  }

  public enum State {
    /** It can lose data, and a second user has not approved it yet. */
    AWAITS_APPROVAL,
    /** It was denied or withdrawn. Nothing was changed. */
    DENIED,
    /** No instance has started it yet. */
    WAITING,
    RUNNING,
    COMPLETED,
    /** A rule refused it; the outcome says why. Nothing was changed. */
    REFUSED,
    /** It started and was rolled back. */
    ABANDONED,
    /** It was not started in time. */
    EXPIRED
  }

  /**
   * A step that was started.
   *
   * @param node the node's name
   * @param instance the instance that last executed it
   */
  public record Step(
      String step, String node, @JsonProperty("observer") String instance, Instant intendedAt) {}

  /**
   * A second user's approval.
   *
   * @param until when the request expires
   * @param bytesAtRisk the WAL bytes known to be missing at the request or approval; null if
   *     unknown
   * @param loss a description of the loss
   * @param answeredBy the user who approved or denied it; null while pending
   */
  public record Approval(
      Instant until,
      @Nullable Long bytesAtRisk,
      String loss,
      @Nullable String answeredBy,
      @Nullable Instant answeredAt,
      @Nullable String reason) {}

  public Operation {
    overrides = List.copyOf(overrides);
    steps = List.copyOf(steps);
  }
}
