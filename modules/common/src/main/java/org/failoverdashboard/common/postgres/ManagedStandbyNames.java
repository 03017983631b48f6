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

  /**
   * Returns the value for these standbys, or for the names of a {@link GatedList}. Without any
   * name, it blocks all commits.
   */
  public static String of(Collection<String> names) {
    Stream<String> standbys =
        names.stream().filter(it -> !GatedList.isGate(it)).distinct().sorted();
    return GatedList.of(names)
        .map(GatedList::setting)
        .orElseGet(
            () -> QuorumStandbyNames.of(Stream.concat(standbys, Stream.of(MARKER)).toList()));
  }

  public static boolean isManaged(String setting) {
    return SETTING_PATTERN.matcher(setting).matches() || GatedList.parse(setting).isPresent();
  }

  /** Returns the standbys in a managed value, without its gate; none for any other value. */
  public static List<String> standbys(String setting) {
    return isManaged(setting)
        ? quotedNames(setting).stream().filter(it -> !GatedList.isGate(it)).toList()
        : List.of();
  }

  /**
   * Returns the standbys of which one must stream, or commits stop; none for an unmanaged value. A
   * gate confirms nothing without a distant standby.
   */
  public static List<String> requiredStandbys(String setting) {
    return GatedList.parse(setting).map(GatedList::distant).orElseGet(() -> standbys(setting));
  }

  static List<String> quotedNames(String setting) {
    return NAME_PATTERN
        .matcher(setting)
        .results()
        .map(it -> it.group(1))
        .filter(it -> !it.equals(MARKER))
        .toList();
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
