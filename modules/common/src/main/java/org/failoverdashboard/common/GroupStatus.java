package org.failoverdashboard.common;

import java.time.Instant;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * The members of a highly available installation, as one of them sees them. The launcher writes it
 * for its instance.
 *
 * @param tolerant whether the group survives the loss of any one member
 * @param warnings differences between the members that do not stop the group
 * @param available whether the control database can commit
 */
public record GroupStatus(
    Instant observedAt,
    boolean tolerant,
    String summary,
    List<String> warnings,
    long epoch,
    int postgresVersion,
    List<GroupMemberStatus> members,
    boolean available) {
  public enum GroupMemberRole {
    PRIMARY,
    STANDBY,
    CATCHING_UP,
    WAITING,
    FAILED,
    UNRESPONSIVE
  }

  /**
   * @param voter whether commits may wait for it, and it may become the primary
   * @param version empty if it is unresponsive
   * @param dispensable whether the other two members would continue without it
   * @param problems the checks that fail on it
   * @param freeBytes on the disk of its data directory; null if unknown
   * @param commitMillis the duration of its last test commit; null if that failed or is unknown
   */
  public record GroupMemberStatus(
      String name,
      String region,
      String address,
      GroupMemberRole role,
      boolean voter,
      @Nullable Long lagBytes,
      String version,
      String error,
      boolean dispensable,
      List<String> problems,
      @Nullable Long freeBytes,
      @Nullable Long commitMillis) {}
}
