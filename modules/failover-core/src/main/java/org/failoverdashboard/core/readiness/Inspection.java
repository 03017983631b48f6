package org.failoverdashboard.core.readiness;

import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;
import org.failoverdashboard.regions.api.inventory.Node;
import org.failoverdashboard.regions.api.postgres.NodeRight;
import org.jspecify.annotations.Nullable;

/**
 * What came of signing in to a server afresh, and what it said.
 *
 * @param refusal why nobody could sign in or ask; null when it answered
 * @param rights what the program's user may do there
 * @param facts everything else, see {@link Fact}
 */
public record Inspection(
    Node node, @Nullable Refusal refusal, List<NodeRight> rights, List<Fact> facts) {

  /**
   * @param sqlState as PostgreSQL or the driver gives it
   * @param message the server's own words
   */
  public record Refusal(String sqlState, String message) {}

  /** Every setting that is asked for; {@link #setting} knows no other. */
  public static final List<String> SETTINGS =
      List.of(
          "allow_alter_system",
          "archive_command",
          "archive_library",
          "archive_mode",
          "data_checksums",
          "default_transaction_read_only",
          "fsync",
          "full_page_writes",
          "max_connections",
          "max_locks_per_transaction",
          "max_prepared_transactions",
          "max_replication_slots",
          "max_wal_senders",
          "max_worker_processes",
          "primary_conninfo",
          "primary_slot_name",
          "recovery_min_apply_delay",
          "recovery_target",
          "recovery_target_lsn",
          "recovery_target_name",
          "recovery_target_time",
          "recovery_target_timeline",
          "recovery_target_xid",
          "restore_command",
          "sync_replication_slots",
          "synchronized_standby_slots",
          "synchronous_commit",
          "synchronous_standby_names",
          "wal_level",
          "wal_log_hints");

  /** One thing that a server told; what the columns hold says its {@link Kind}. */
  public record Fact(Kind kind, String name, String value, String more) {}

  /** What is asked. A new question is a new kind here and its query in ReadinessQuestions. */
  public enum Kind {
    /** {@code primary} or {@code standby}, the version's number, the program's user. */
    SERVER,
    /** The program's database, as SQL names it, and since when the server runs. */
    DATABASE,
    /** A setting's name, its value in this session, and where it comes from. */
    SETTING,
    /** Where its configuration files cannot be read, so that no reload has an effect, and why. */
    BROKEN_FILE,
    /** What a server said when a setting was to be written by {@code ALTER SYSTEM}. */
    UNWRITTEN_SETTING,
    /**
     * A setting that the program has to change, and that the server's command line gives; and
     * whether it makes the server read-only.
     */
    COMMAND_LINE,
    /**
     * The wait event of the process that replays WAL; {@code paused} where replay is; and for whom
     * it waits: the {@code archive}, {@code sessions}, or those of a {@code superuser}, whom the
     * program cannot end.
     */
    REPLAY,
    /** The receiver's {@code application_name}, and the host and the port it streams from. */
    RECEIVER,
    /**
     * {@code application_name} of whoever streams from here, its state, and its address; that is
     * empty where it comes by a Unix socket.
     */
    SENDER,
    /** User, application and process of a session that only superusers can end. */
    SUPERUSER_SESSION,
    /**
     * A physical slot's name, something where it keeps no WAL, and {@code used} while somebody
     * streams by it.
     */
    SLOT,
    /** A slot that keeps no WAL any more, its type, and why. */
    LOST_SLOT,
    /** An unused physical slot that holds back VACUUM. */
    XMIN_SLOT,
    /** A database with unlogged tables, and how many. */
    UNLOGGED,
    /** A logical slot's name, its database, and {@code ready} where it could be used at once. */
    LOGICAL_SLOT,
    /** An enabled subscription, its database, and the statement that disables it there. */
    SUBSCRIPTION,
    /** Whose sessions no fence holds, and the statement that changes it. */
    UNHELD_ROLE,
    /** Whose sessions a fence holds only while they keep to read-only, and that statement. */
    LOOSE_ROLE,
    /** From which byte of the WAL on a primary keeps it. */
    OLDEST_WAL,
    /** Up to which byte of the WAL a standby has it. */
    POSITION,
    /**
     * A role by which the program or a standby signs in, and the day on which its password ends.
     */
    PASSWORD_END,
    /** The day on which the server's certificate ends. */
    CERTIFICATE,
    /** The host by which standbys would reach it, which its certificate does not name. */
    OTHER_HOST,
    /** Its {@code primary_conninfo} lets it stream only from a host that a certificate names. */
    CHECKS_HOST,
    /**
     * The host and the port, or {@code *}, of a line of the password file by which it streams; not
     * told where the program may not read that.
     */
    PASSWORD_LINE,
    /** No line of its pg_hba.conf lets anybody stream from another host. */
    STREAMS_TO_NOBODY,
    /**
     * A line of its pg_hba.conf about replication from a host, in their order: the address, the
     * netmask where that is a number, and how somebody signs in; empty where he is rejected.
     */
    REPLICATION_RULE,
    /** A host from which clients are signed in to a primary. */
    CLIENT,
    /**
     * A line of its pg_hba.conf about everybody else than the program, in the form of {@link
     * #REPLICATION_RULE}.
     */
    CLIENT_RULE,
    /**
     * {@code restore_command} or {@code recovery_end_command} of a standby whose failure may shut
     * it down.
     */
    FATAL_COMMAND,
    /** One of these whose program is not there, and that program. */
    MISSING_PROGRAM,
    /** The version of the C library by which it sorts text; not told where it sorts by bytes. */
    LOCALES,
    /** A prepared transaction's identifier and its database. */
    PREPARED,
    /** The WAL file that could not be archived, and since when. */
    ARCHIVE_FAILURE,
    /** Why {@code primary_conninfo} cannot be turned towards another server. */
    UNREADABLE_UPSTREAM,
    /** Another program that fails this server over, by what tells so, and how it is ordered to. */
    MANAGER,
    /** A {@link Hold}, as it stands there. */
    HOLD
  }

  public Inspection {
    rights = List.copyOf(rights);
    facts = List.copyOf(facts);
  }

  /** This inspection with more facts. */
  public Inspection and(List<Fact> more) {
    return new Inspection(
        node, refusal, rights, Stream.concat(facts.stream(), more.stream()).toList());
  }

  boolean answered() {
    return refusal == null;
  }

  /** True where nobody answered in time, or the connection broke (SQLSTATE class 08). */
  public boolean unanswered() {
    return refusal != null && refusal.sqlState().startsWith("08");
  }

  boolean refused(String... sqlStates) {
    return refusal != null && List.of(sqlStates).contains(refusal.sqlState());
  }

  /** What it told of that kind. */
  public Stream<Fact> all(Kind kind) {
    return facts.stream().filter(fact -> fact.kind() == kind);
  }

  Optional<Fact> first(Kind kind) {
    return all(kind).findFirst();
  }

  public boolean inRecovery() {
    return first(Kind.SERVER).filter(server -> server.name().equals("standby")).isPresent();
  }

  /**
   * Empty where the server has no such setting, or does not show it.
   *
   * @param name one of {@link #SETTINGS}
   */
  String setting(String name) {
    if (!SETTINGS.contains(name)) {
      throw new IllegalArgumentException(name + " is asked of no server: add it to SETTINGS");
    }
    return all(Kind.SETTING)
        .filter(fact -> fact.name().equals(name))
        .map(Fact::value)
        .findFirst()
        .orElse("");
  }

  /** A setting that is a number; 0 where there is none. */
  long number(String name) {
    String value = setting(name);
    return value.isEmpty() ? 0 : Long.parseLong(value);
  }

  /** Of a fact that is a number. */
  Optional<Long> number(Kind kind) {
    return first(kind).map(Fact::name).filter(text -> !text.isEmpty()).map(Long::valueOf);
  }

  /** Those of these rights that the program lacks. */
  Stream<NodeRight> missing(String... wanted) {
    return rights.stream()
        .filter(right -> !right.given() && List.of(wanted).contains(right.right()));
  }
}
