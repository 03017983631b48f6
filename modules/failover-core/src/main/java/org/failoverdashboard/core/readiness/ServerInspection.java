package org.failoverdashboard.core.readiness;

import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;
import org.failoverdashboard.core.api.Condition.Input;
import org.failoverdashboard.core.dependents.ClientAccess;
import org.failoverdashboard.core.readiness.ReadinessCheck.Hit;
import org.failoverdashboard.core.slots.LogicalSlotState;
import org.failoverdashboard.regions.api.inventory.Node;
import org.failoverdashboard.regions.api.postgres.NodePrivilege;
import org.jspecify.annotations.Nullable;

/**
 * The result of inspecting a server over a new connection.
 *
 * @param refusal why the connection or query failed; null on success
 * @param privileges the privileges of the Failover Dashboard role
 * @param facts all other results, see {@link Fact}
 * @param configuration the settings to compare; null if they could not be read
 */
public record ServerInspection(
    Node node,
    @Nullable Refusal refusal,
    List<NodePrivilege> privileges,
    List<Fact> facts,
    LogicalSlotState logicalSlots,
    @Nullable ServerConfiguration configuration,
    ClientAccess access) {

  /** Creates the result for a server without logical decoding. */
  public ServerInspection(
      Node node, @Nullable Refusal refusal, List<NodePrivilege> privileges, List<Fact> facts) {
    this(node, refusal, privileges, facts, LogicalSlotState.NONE, null, ClientAccess.UNKNOWN);
  }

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
          "effective_wal_level",
          "fsync",
          "full_page_writes",
          "idle_replication_slot_timeout",
          "max_connections",
          "max_locks_per_transaction",
          "max_prepared_transactions",
          "max_replication_slots",
          "max_slot_wal_keep_size",
          "max_wal_senders",
          "max_wal_size",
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
          "wal_keep_size",
          "wal_level",
          "wal_log_hints",
          "wal_segment_size");

  /** One result row; its {@link Kind} defines the columns. */
  public record Fact(Kind kind, String name, String value, String more) {
    /**
     * Records that an input could not be read on this server.
     *
     * @param grants the statements that allow it; empty if no grant is known to help
     */
    public static Fact unverified(Input input, String reason, String grants) {
      return new Fact(Kind.UNVERIFIED, input.name(), reason, grants);
    }

    /** Records that the query of an input failed, although the role has its privileges. */
    public static Fact failedQuery(Input input, String error) {
      return new Fact(Kind.FAILED_QUERY, input.name(), error, "");
    }

    /** Returns the input of a fact that was created by one of the methods above. */
    public Input input() {
      return Input.valueOf(name);
    }
  }

  /** The kinds of inspection results. Each has a query in the failover module. */
  public enum Kind {
    /** {@code primary} or {@code standby}, the version number, and the connected role. */
    SERVER,
    /**
     * The quoted name of the connected database, the server's start time, and a text that changes
     * when access to the databases may have changed.
     */
    DATABASE,
    /** See {@link Fact#failedQuery}. */
    FAILED_QUERY,
    /** A setting's name, its value in this session, and where it comes from. */
    SETTING,
    /** Where its configuration files cannot be read, so that no reload has an effect, and why. */
    BROKEN_FILE,
    /** What a server said when a setting was to be written by {@code ALTER SYSTEM}. */
    UNWRITTEN_SETTING,
    /**
     * A managed setting that is fixed on the command line, and whether it makes the server
     * read-only.
     */
    COMMAND_LINE,
    /**
     * The startup process's wait event; {@code paused} if replay is paused; and what blocks it: the
     * {@code archive}, {@code sessions}, or a {@code superuser} session that cannot be terminated.
     */
    REPLAY,
    /** The receiver's {@code application_name}, and the host and the port it streams from. */
    RECEIVER,
    /**
     * A replication client's {@code application_name}, state and address (empty for a Unix socket).
     */
    SENDER,
    /** User, application and process of a session that only superusers can end. */
    SUPERUSER_SESSION,
    /**
     * A physical slot's name, a marker if it retains no WAL, and {@code used} while it is active.
     */
    SLOT,
    /** A physical slot's name, its restart position in bytes, and its inactive time in seconds. */
    SLOT_RETENTION,
    /** A slot that keeps no WAL any more, its type, and why. */
    LOST_SLOT,
    /** An unused physical slot that holds back VACUUM. */
    XMIN_SLOT,
    /** A database in which unlogged tables have data, and their names if they could be read. */
    UNLOGGED,
    /** A logical slot's name, its database, and {@code ready} where it could be used at once. */
    LOGICAL_SLOT,
    /** An enabled subscription, its database, and the statement that disables it there. */
    SUBSCRIPTION,
    /** A role or database whose settings bypass a fence, and the statement that fixes it. */
    UNHELD_ROLE,
    /**
     * A role or database that is fenced only by the read-only default, and the statement that fixes
     * it.
     */
    LOOSE_ROLE,
    /** From which byte of the WAL on a primary keeps it. */
    OLDEST_WAL,
    /**
     * The last {@code wal_keep_size} as written in postgresql.auto.conf, marked {@code auto}, or in
     * the other files.
     */
    WAL_KEEP_ENTRY,
    /** The size of a primary's databases in bytes, up to ten minutes old. */
    DATA_SIZE,
    /** An error in pg_hba.conf that would prevent a start. */
    HBA_ERROR,
    /** Up to which byte of the WAL a standby has it. */
    POSITION,
    /** A monitoring or replication role, and its password's expiry date. */
    PASSWORD_END,
    /** The day on which the server's certificate ends. */
    CERTIFICATE,
    /** The host by which standbys would reach it, which its certificate does not name. */
    OTHER_HOST,
    /** Its {@code primary_conninfo} lets it stream only from a host that a certificate names. */
    CHECKS_HOST,
    /** Its {@code primary_conninfo} rejects an expired server certificate. */
    CHECKS_CERTIFICATE,
    /** Its {@code primary_conninfo} contains a {@code password}, or only an {@code sslpassword}. */
    CONNINFO_PASSWORD,
    /** An interrupted change of {@code primary_conninfo} has left its log muted. */
    MUTED_LOG,
    /**
     * The host and port, or {@code *}, of a password file entry; absent if the file cannot be read.
     */
    PASSWORD_LINE,
    /** Its pg_hba.conf allows no replication from other hosts. */
    NO_REPLICATION_ENTRY,
    /**
     * {@code restore_command} or {@code recovery_end_command} of a standby whose failure may shut
     * it down.
     */
    FATAL_COMMAND,
    /**
     * One of these that names its program by an absolute path, and the grants that testing the path
     * lacks.
     */
    RECOVERY_PROGRAM,
    /** Checks that could not run; see {@link Fact#unverified}. */
    UNVERIFIED,
    /** A recovery command whose program is not there, and that program. */
    MISSING_PROGRAM,
    /** The version and name of a library by which a database sorts text. */
    LOCALES,
    /** A prepared transaction's identifier and its database. */
    PREPARED,
    /** The WAL file that could not be archived, and since when. */
    ARCHIVE_FAILURE,
    /** The WAL file that has waited too long for the archiver, and since when. */
    ARCHIVE_DELAY,
    /** Why {@code primary_conninfo} cannot be turned towards another server. */
    UNREADABLE_UPSTREAM,
    /** Another failover manager, the evidence for it, and its command-line tool. */
    MANAGER,
    /** Evidence that Pgpool-II uses this server. */
    PGPOOL,
    /** The text of a {@link OwnershipMarker}. */
    HOLD
  }

  public ServerInspection {
    privileges = List.copyOf(privileges);
    facts = List.copyOf(facts);
  }

  /** This inspection with more facts. */
  public ServerInspection and(List<Fact> extraFacts) {
    return new ServerInspection(
        node,
        refusal,
        privileges,
        Stream.concat(facts.stream(), extraFacts.stream()).toList(),
        logicalSlots,
        configuration,
        access);
  }

  boolean hasResponded() {
    return refusal == null;
  }

  /** Returns whether the connection timed out or broke (SQLSTATE class 08). */
  public boolean unanswered() {
    return refusal != null && refusal.sqlState().startsWith("08");
  }

  boolean wasRefusedWith(String... sqlStates) {
    return refusal != null && List.of(sqlStates).contains(refusal.sqlState());
  }

  /** Returns the facts of that kind. */
  public Stream<Fact> all(Kind kind) {
    return facts.stream().filter(fact -> fact.kind() == kind);
  }

  /** Returns a hit with the name and value of each such fact. */
  Stream<Hit> hits(Kind kind) {
    return all(kind).map(fact -> Hit.onServer(this, fact.name(), fact.value()));
  }

  Stream<Hit> hitIf(boolean found) {
    return hitIf(found, "");
  }

  Stream<Hit> hitIf(boolean found, String name) {
    return found ? Stream.of(Hit.onServer(this, name, "")) : Stream.empty();
  }

  boolean has(Kind kind) {
    return firstFact(kind).isPresent();
  }

  boolean lacks(String privilege) {
    return missingPrivileges(privilege).findAny().isPresent();
  }

  Optional<Fact> firstFact(Kind kind) {
    return all(kind).findFirst();
  }

  /** Returns whether it archives WAL as a primary. */
  public boolean archives() {
    return List.of("on", "always").contains(setting("archive_mode"))
        && (setting("archive_command").equals("true") || setting("archive_library").equals("true"));
  }

  public boolean inRecovery() {
    return firstFact(Kind.SERVER).filter(server -> server.name().equals("standby")).isPresent();
  }

  /**
   * Empty where the server has no such setting, or does not show it.
   *
   * @param name one of {@link #SETTINGS}
   */
  String setting(String name) {
    if (!SETTINGS.contains(name)) {
      throw new IllegalArgumentException(name + " is not queried; add it to SETTINGS");
    }
    return all(Kind.SETTING)
        .filter(fact -> fact.name().equals(name))
        .map(Fact::value)
        .findFirst()
        .orElse("");
  }

  /** A setting that is a number; 0 where there is none. */
  long numericValue(String name) {
    String settingValue = setting(name);
    return settingValue.isEmpty() ? 0 : Long.parseLong(settingValue);
  }

  /** Of a fact that is a number. */
  Optional<Long> numericValue(Kind kind) {
    return firstFact(kind).map(Fact::name).filter(text -> !text.isEmpty()).map(Long::valueOf);
  }

  /** Returns those of the given privileges that the role lacks. */
  Stream<NodePrivilege> missingPrivileges(String... required) {
    return privileges.stream()
        .filter(right -> !right.given() && List.of(required).contains(right.right()));
  }

  boolean hasActiveSlot(String name) {
    return all(Kind.SLOT).anyMatch(it -> it.name().equals(name) && it.more().equals("used"));
  }

  boolean hasInvalidatedSlot(String name) {
    return all(Kind.LOST_SLOT).anyMatch(it -> it.name().equals(name));
  }
}
