package org.failoverdashboard.common.postgres;

import java.util.Collection;
import java.util.List;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/**
 * Formats and recognizes a {@code synchronous_standby_names} value that Failover Dashboard
 * maintains.
 *
 * <p>The list ends with a marker that matches no standby. It distinguishes a managed list from a
 * user's. An earlier release counts it as an unreachable standby, and so claims no lossless
 * failover.
 */
public final class ManagedStandbyNames {
  public static final String MARKER = "failover-dashboard: managed";

  /** Begins the value on a fenced or quiesced primary. */
  public static final String FENCE_PREFIX = "\"failover-dashboard: nobody, ";

  /** The {@code application_name} of a session that changes the list. */
  public static final String WRITER_APPLICATION_NAME = "failover-dashboard-sync";

  /** Terminates all other such sessions, and counts those that have not exited yet. */
  public static final String TERMINATE_WRITERS_SQL =
      """
      select count(pg_terminate_backend(pid)) from pg_stat_activity
      where application_name = '%s' and usename = session_user and pid <> pg_backend_pid()
      """
          .formatted(WRITER_APPLICATION_NAME);

  private static final Pattern SETTING_PATTERN =
      Pattern.compile("ANY 1 \\((?:\"[^\"]+\", )*\"" + MARKER + "\"\\)");

  private static final Pattern NAME_PATTERN = Pattern.compile("\"([^\"]+)\"");

  private ManagedStandbyNames() {}

  /** Returns the value for these standbys. Without any, it blocks all commits. */
  public static String of(Collection<String> standbys) {
    return QuorumStandbyNames.of(
        Stream.concat(standbys.stream().distinct().sorted(), Stream.of(MARKER)).toList());
  }

  public static boolean isManaged(String setting) {
    return SETTING_PATTERN.matcher(setting).matches();
  }

  /** Returns the standbys in a managed value; none for any other value. */
  public static List<String> standbys(String setting) {
    return isManaged(setting)
        ? NAME_PATTERN
            .matcher(setting)
            .results()
            .map(it -> it.group(1))
            .filter(it -> !it.equals(MARKER))
            .toList()
        : List.of();
  }

  /** Whether the value is that of a fenced or quiesced primary. */
  public static boolean isFence(String setting) {
    return setting.startsWith(FENCE_PREFIX);
  }

  /** Whether the value is neither a user's list nor a fence. */
  public static boolean isReplaceable(String setting) {
    return setting.isBlank() || isManaged(setting);
  }
}
