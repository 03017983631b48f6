package org.failoverdashboard.core.domain;

import java.util.Objects;
import java.util.OptionalLong;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.failoverdashboard.monitoring.api.observations.ServerState;
import org.failoverdashboard.monitoring.api.sql.ServerSettings;
import org.jspecify.annotations.Nullable;

/**
 * A value of {@code synchronous_standby_names} that no standby ever fits, so that no commit is
 * acknowledged. It carries, inside of the name, the values whose place it takes: whoever finds it
 * can put them back, without any record.
 *
 * <p>Neither role nor session can have its own way about that setting. Whom it does not hold is
 * whoever waits for nobody by his own {@code synchronous_commit} (PostgreSQL manual, 19.5.1); those
 * are read-only, unless they turn that off as well, by a setting ({@link #UNHELD}) or in a session
 * ({@link #LOOSE}).
 */
public final class WaitForNobody {
  private static final String MARK = "failover-dashboard: nobody, ";

  /** A fence has term 0, and earlier ones the word {@code fenced}. */
  private static final Pattern FORM =
      Pattern.compile(
          Pattern.quote(MARK)
              + "(?:term 0|term (\\d+)|fenced)(?:, synchronous_commit was (\\w+))?(?:, instead of (.*))?",
          Pattern.DOTALL);

  /**
   * Whose sessions are acknowledged whatever the server says, a row each: their {@code setrole} and
   * {@code setdatabase}, 0 for any; {@code owner} of the setting, and the {@code remedy}. While
   * there is one a switchover may lose what he writes.
   */
  public static final String UNHELD =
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
          .replace("{own}", ServerSettings.OF_OWNERS);

  /**
   * Whose commits wait for nobody, a row each, with the columns of {@link #UNHELD}. A session of
   * theirs that sets itself read-write is acknowledged on a fenced server too.
   */
  public static final String LOOSE =
      """
      select setrole, setdatabase, owner,
             'ALTER ' || owner || ' RESET synchronous_commit' as remedy
      from (%s) own where name = 'synchronous_commit' and off\
      """
          .formatted(ServerSettings.OF_OWNERS);

  /**
   * Subscriptions that take in rows, a row each: {@code datname}, {@code subname}, and the {@code
   * remedy}. Their workers are neither read-only nor do they wait for anybody, and what they
   * confirm is never sent again (PostgreSQL's worker.c, get_flush_position, and the manual, CREATE
   * SUBSCRIPTION, {@code synchronous_commit}).
   */
  private static final String SUBSCRIPTIONS =
      """
      select d.datname, s.subname,
             format('ALTER SUBSCRIPTION %I DISABLE', s.subname) as remedy
      from pg_subscription s join pg_database d on d.oid = s.subdbid
      where s.subenabled\
      """;

  /**
   * Subscriptions, with those of the extensions pglogical and spock, which are no objects of
   * PostgreSQL's: from another database only their workers are seen, by names that end with the
   * numbers of database and subscription. They wait for their own disk at most (pglogical_worker.c,
   * {@code pglogical_worker_register}, and pglogical_apply.c, {@code pglogical_apply_main}; spock's
   * are alike).
   */
  public static final String EVERY_SUBSCRIPTION =
      SUBSCRIPTIONS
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

  private WaitForNobody() {}

  /**
   * A value for that term of a switchover.
   *
   * @param stored what {@code postgresql.auto.conf} says; null when it says nothing. If it is one
   *     of these, what that took the place of is carried on
   */
  public static String insteadOf(@Nullable String stored, long term) {
    return insteadOf(stored, null, OptionalLong.of(term));
  }

  /**
   * A value for a switchover, or without a term for a fence. That gets term 0, which no switchover
   * has: releases that know no other marks take it for one of these, and put back what was there.
   *
   * @param commit what {@code synchronous_commit} was there, if it is replaced as well
   */
  public static String insteadOf(
      @Nullable String stored, @Nullable String commit, OptionalLong term) {
    String before = stored == null ? "" : stored;
    String names = isIn(before) ? replaced(before) : stored;
    String carried = replacedCommit(before);
    String level = carried == null ? commit : carried;
    String name =
        MARK
            + "term "
            + term.orElse(0)
            + (level == null ? "" : ", synchronous_commit was " + level)
            + (names == null ? "" : ", instead of " + names);
    return "\"" + name.replace("\"", "\"\"") + "\"";
  }

  /** Whether a value is one of these. */
  public static boolean isIn(String names) {
    return form(names).matches();
  }

  /** Whether a value is one of these, of that term. */
  public static boolean isOf(String names, long term) {
    OptionalLong its = termOf(names);
    return its.isPresent() && its.getAsLong() == term;
  }

  /** Whether a switchover has taken the writers of a primary, and not given them back. */
  static boolean quiesces(ServerState state) {
    return !state.inRecovery()
        && state.readOnly()
        && termOf(state.synchronousStandbyNames()).isPresent();
  }

  /** Whether a switchover or a failover has taken the writers of a primary. */
  public static boolean fences(ServerState state) {
    return !state.inRecovery() && state.readOnly() && isIn(state.synchronousStandbyNames());
  }

  /** Of which term of a switchover it is; empty where it is a fence's, or none of these. */
  public static OptionalLong termOf(String names) {
    String term = part(names, 1);
    return term == null ? OptionalLong.empty() : OptionalLong.of(Long.parseLong(term));
  }

  /** The value whose place it took; null when there was none. */
  public static @Nullable String replaced(String names) {
    return part(names, 3);
  }

  /**
   * For whom commits wait once the server takes writes: an old primary that was made a standby by
   * hand has its fence still, which a promotion lifts.
   */
  public static String liftedFrom(String names) {
    return isIn(names) ? Objects.requireNonNullElse(replaced(names), "") : names;
  }

  /** What {@code synchronous_commit} was before it was replaced as well; null when it was not. */
  public static @Nullable String replacedCommit(String names) {
    return part(names, 2);
  }

  private static @Nullable String part(String names, int group) {
    Matcher form = form(names);
    return form.matches() ? form.group(group) : null;
  }

  private static Matcher form(String names) {
    boolean quoted = names.length() > 1 && names.startsWith("\"") && names.endsWith("\"");
    return FORM.matcher(quoted ? names.substring(1, names.length() - 1).replace("\"\"", "\"") : "");
  }
}
