package org.failoverdashboard.core.domain;

import java.util.Objects;
import java.util.OptionalLong;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.failoverdashboard.monitoring.api.observations.ServerState;
import org.failoverdashboard.monitoring.api.sql.ServerSettingsSql;
import org.jspecify.annotations.Nullable;

/**
 * Builds and parses the {@code synchronous_standby_names} value that fences a server. No standby
 * matches it, so no commit is acknowledged. The value embeds the previous settings, so they can be
 * restored without other records.
 *
 * <p>Roles and sessions cannot override this setting. They bypass the fence only by turning off
 * both {@code synchronous_commit} and read-only mode, through settings ({@link
 * #BYPASSING_OWNERS_SQL}) or in a session ({@link #ASYNCHRONOUS_OWNERS_SQL}).
 */
public final class FencingStandbyNames {
  private static final String MARKER_PREFIX = "failover-dashboard: nobody, ";

  private static final String GUARD = "guard";

  /**
   * An instance's fence uses term 0, and the guard on a host writes {@link #GUARD}. Earlier
   * releases wrote {@code fenced}.
   */
  private static final Pattern FENCE_PATTERN =
      Pattern.compile(
          Pattern.quote(MARKER_PREFIX)
              + "(?:term 0|term (\\d+)|fenced|guard)(?:, synchronous_commit was (\\w+))?(?:, instead of (.*))?",
          Pattern.DOTALL);

  /**
   * Selects the roles and databases whose settings bypass the fence: {@code setrole} and {@code
   * setdatabase} (0 for any), {@code owner} and {@code remedy}. A switchover may lose their writes.
   */
  public static final String BYPASSING_OWNERS_SQL =
      """
      select greatest(w.setrole, r.setrole) as setrole,
             greatest(w.setdatabase, r.setdatabase) as setdatabase,
             w.owner, 'ALTER ' || w.owner || ' RESET synchronous_commit' as remedy
      from ({own}) r join ({own}) w
        on (r.setrole = w.setrole or r.setrole = 0 or w.setrole = 0)
        and (r.setdatabase = w.setdatabase or r.setdatabase = 0 or w.setdatabase = 0)
      where r.name = 'default_transaction_read_only' and r.off
        and w.name = 'synchronous_commit' and w.off\
      """
          .replace("{own}", ServerSettingsSql.OWNER_SETTINGS_SQL);

  /**
   * Selects the roles and databases with asynchronous commits, with the columns of {@link
   * #BYPASSING_OWNERS_SQL}. Their sessions bypass the fence by switching to read-write.
   */
  public static final String ASYNCHRONOUS_OWNERS_SQL =
      """
      select setrole, setdatabase, owner,
             'ALTER ' || owner || ' RESET synchronous_commit' as remedy
      from (%s) own where name = 'synchronous_commit' and off\
      """
          .formatted(ServerSettingsSql.OWNER_SETTINGS_SQL);

  /**
   * Selects the enabled subscriptions: {@code datname}, {@code subname} and {@code remedy}. Their
   * workers bypass the fence, and confirmed rows are never sent again (PostgreSQL's worker.c,
   * get_flush_position).
   */
  private static final String SUBSCRIPTIONS_SQL =
      """
      select d.datname, s.subname,
             format('ALTER SUBSCRIPTION %I DISABLE', s.subname) as remedy
      from pg_subscription s join pg_database d on d.oid = s.subdbid
      where s.subenabled\
      """;

  /**
   * Also selects pglogical and spock subscriptions. From another database they are visible only
   * through their worker names, which end with the database and subscription IDs
   * (pglogical_worker.c, {@code pglogical_worker_register}).
   */
  public static final String ALL_SUBSCRIPTIONS_SQL =
      SUBSCRIPTIONS_SQL
          + """

          union all
          select datname, extension || ' ' || id,
                 format('SELECT %s(sub_name) FROM %s.subscription WHERE sub_id = %s',
                   case extension when 'spock' then 'spock.sub_disable'
                     else 'pglogical.alter_subscription_disable' end, extension, id)
          from (select datname, split_part(backend_type, ' ', 1) as extension,
                       split_part(backend_type, ':', 2) as id
                from pg_stat_activity where backend_type ~ '^(pglogical|spock) apply ') workers\
          """;

  private FencingStandbyNames() {}

  /**
   * Builds the value for a switchover.
   *
   * @param storedNames the value in {@code postgresql.auto.conf}, or null; if it is a fence, its
   *     embedded settings are preserved
   */
  public static String encode(@Nullable String storedNames, long term) {
    return encode(storedNames, null, OptionalLong.of(term));
  }

  /**
   * Builds the value for a switchover, or for a fence if there is no term. A fence uses term 0.
   *
   * @param commitLevel the previous {@code synchronous_commit}, if that is replaced too
   */
  public static String encode(
      @Nullable String storedNames, @Nullable String commitLevel, OptionalLong term) {
    String storedOrEmpty = storedNames == null ? "" : storedNames;
    String originalNames = isFencingValue(storedOrEmpty) ? replaced(storedOrEmpty) : storedNames;
    String savedLevel = replacedCommit(storedOrEmpty);
    String levelToSave = savedLevel == null ? commitLevel : savedLevel;
    String markerName =
        MARKER_PREFIX
            + "term "
            + term.orElse(0)
            + (levelToSave == null ? "" : ", synchronous_commit was " + levelToSave)
            + (originalNames == null ? "" : ", instead of " + originalNames);
    return "\"" + markerName.replace("\"", "\"\"") + "\"";
  }

  /** Whether the value is a fencing value. */
  public static boolean isFencingValue(String names) {
    return fenceMatcher(names).matches();
  }

  /** Whether the value belongs to the switchover of that term. */
  public static boolean belongsToTerm(String names, long term) {
    OptionalLong encodedTerm = termOf(names);
    return encodedTerm.isPresent() && encodedTerm.getAsLong() == term;
  }

  /** Whether the server is quiesced for a switchover. */
  static boolean isQuiesced(ServerState state) {
    return !state.inRecovery()
        && state.readOnly()
        && termOf(state.synchronousStandbyNames()).isPresent();
  }

  /** Whether the server is fenced or quiesced. */
  public static boolean isFenced(ServerState state) {
    return !state.inRecovery()
        && state.readOnly()
        && isFencingValue(state.synchronousStandbyNames());
  }

  /** Whether the guard on its host has fenced the server, and can remove that fence by itself. */
  public static boolean isFencedByGuard(ServerState state) {
    return isFenced(state) && isGuardValue(state.synchronousStandbyNames());
  }

  /**
   * Returns the standbys that commits wait for, also after the guard has removed its fence. It may
   * do that while no instance can see the server.
   */
  static String withoutGuardFence(String names) {
    if (!isGuardValue(names)) {
      return names;
    }
    return replacedCommit(names) == null ? withoutFence(names) : "";
  }

  private static boolean isGuardValue(String names) {
    return names.startsWith("\"" + MARKER_PREFIX + GUARD);
  }

  /** Returns the switchover term in the value, if any. */
  public static OptionalLong termOf(String names) {
    String termText = matchGroup(names, 1);
    return termText == null ? OptionalLong.empty() : OptionalLong.of(Long.parseLong(termText));
  }

  /** Returns the embedded previous value, or null. */
  public static @Nullable String replaced(String names) {
    return matchGroup(names, 3);
  }

  /**
   * Returns the value that applies after unfencing. A manually rejoined primary keeps its fence
   * until it is promoted.
   */
  public static String withoutFence(String names) {
    return isFencingValue(names) ? Objects.requireNonNullElse(replaced(names), "") : names;
  }

  /** What {@code synchronous_commit} was before it was replaced as well; null when it was not. */
  public static @Nullable String replacedCommit(String names) {
    return matchGroup(names, 2);
  }

  private static @Nullable String matchGroup(String names, int group) {
    Matcher matcher = fenceMatcher(names);
    return matcher.matches() ? matcher.group(group) : null;
  }

  private static Matcher fenceMatcher(String names) {
    boolean quoted = names.length() > 1 && names.startsWith("\"") && names.endsWith("\"");
    return FENCE_PATTERN.matcher(
        quoted ? names.substring(1, names.length() - 1).replace("\"\"", "\"") : "");
  }
}
