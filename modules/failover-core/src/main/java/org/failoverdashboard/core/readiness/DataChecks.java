package org.failoverdashboard.core.readiness;

import static org.failoverdashboard.core.api.Finding.Severity.FORBIDS_SWITCHOVER;
import static org.failoverdashboard.core.readiness.ReadinessCheck.check;

import java.util.List;
import java.util.stream.Stream;
import org.failoverdashboard.core.api.Condition.Input;
import org.failoverdashboard.core.api.Condition.Trait;
import org.failoverdashboard.core.api.Drawback;
import org.failoverdashboard.core.readiness.ReadinessCheck.Hit;
import org.failoverdashboard.core.readiness.ServerInspection.Fact;
import org.failoverdashboard.core.readiness.ServerInspection.Kind;
import org.failoverdashboard.regions.api.postgres.PrivilegeQueries;

/** Checks for data that a promotion would lose, corrupt or disclose. Each can be overridden. */
public final class DataChecks {

  public static final ReadinessCheck UNLOGGED_TABLES =
      check("unlogged-tables", FORBIDS_SWITCHOVER)
          .needs(Input.UNLOGGED_TABLES)
          .onStandbys((context, standby) ->
              primaryFacts(context, Kind.UNLOGGED)
                  .map(it ->
                      (it.value().isEmpty() ? "all" : it.value()) + " in database " + it.name())
                  .map(tables -> Hit.onServer(standby, tables, "")))
          .texts(
              "an unlogged table, which is not replicated, has data",
              "{node} empties these unlogged tables when it is promoted: {name}.",
              "Use ALTER TABLE ... SET LOGGED on tables that must survive. Truncate the others, or override unlogged-tables. This query lists the unlogged tables of a database.")
          .sql("SELECT oid::regclass FROM pg_class WHERE relpersistence = 'u' AND relkind = 'r'")
          .traits(Trait.ADVICE_WHEN_MONITORED)
          .overridable(
              "Unlogged tables with data",
              "Accept that they are emptied",
              "All rows of these unlogged tables are lost.");

  public static final ReadinessCheck DATABASES_UNSCANNED =
      check("databases-unscanned", FORBIDS_SWITCHOVER)
          .onStandbys((context, standby) ->
              primaryFacts(context, Kind.UNVERIFIED)
                  .flatMap(it -> standby.hitIf(it.input() == Input.UNLOGGED_TABLES, it.value())))
          .texts(
              "a database could not be scanned for unlogged tables",
              "{node} may empty unlogged tables when it is promoted, because not every database could be scanned: {name}.",
              "Run failover setup {address}, or create failover_act.unlogged_databases() from docs/roles.sql on the primary. The scan then needs no login to other databases.")
          .overridable(
              "Databases that cannot be scanned",
              "Accept that unlogged tables may be emptied",
              "If these databases have unlogged tables, all their rows are lost.");

  public static final ReadinessCheck PASSWORD_LOGGED =
      check("password-logged", FORBIDS_SWITCHOVER)
          .needs(Input.RESTRICTED_SETTINGS)
          .onStandbys((_, standby) -> findLoggedPassword(standby))
          .texts(
              "a standby's primary_conninfo contains a password, and the Failover Dashboard role may not mute the log",
              "{node} would write its replication password to the server log when it is repointed.",
              "Grant the privilege as a superuser on the primary, or move the password to .pgpass, as failover setup {address} does.")
          .sql("{value}")
          .overridable(
              "Password in primary_conninfo",
              "Accept that the server logs it",
              "Anyone who can read the server log learns the replication password.");

  static final List<ReadinessCheck> CHECKS =
      List.of(
          check(Drawback.COLLATION_CHECK, FORBIDS_SWITCHOVER)
              .needs(Input.COLLATIONS)
              .detect(DataChecks::findOtherCollations)
              .texts(
                  "a standby sorts text by another version of glibc or ICU than the primary; a failover needs the override too",
                  "{node} uses the collations of {name}, and the primary those of {value}. If the sort orders differ, as across glibc 2.28, indexes can miss rows and allow duplicates after promotion.",
                  "Run the same operating system release on all nodes. Otherwise override other-locales, and REINDEX each database on the new primary before clients write.")
              .traits(Trait.REDUCES_SERVICE, Trait.ADVICE_WHEN_MONITORED)
              .overridable(
                  "Other collation versions",
                  "Accept that indexes need a REINDEX",
                  "Queries can miss rows, and unique indexes can admit duplicates, until you run REINDEX in each database."),
          UNLOGGED_TABLES,
          DATABASES_UNSCANNED,
          PASSWORD_LOGGED);

  private DataChecks() {}

  /** Includes a primary that has just failed, because its last known facts affect the failover. */
  private static Stream<Fact> primaryFacts(ReadinessContext context, Kind kind) {
    return context.servers().stream()
        .filter(server -> server.node().id().equals(context.cluster().primary()))
        .flatMap(server -> server.all(kind));
  }

  private static Stream<Hit> findOtherCollations(ReadinessContext context) {
    return context.servers().stream()
        .flatMap(server ->
            server.all(Kind.LOCALES).flatMap(own -> findOtherCollation(context, server, own)));
  }

  private static Stream<Hit> findOtherCollation(
      ReadinessContext context, ServerInspection server, Fact own) {
    return primaryFacts(context, Kind.LOCALES)
        .filter(primary -> primary.value().equals(own.value()))
        .filter(primary -> !primary.name().isEmpty() && !own.name().isEmpty())
        .filter(primary -> !primary.name().equals(own.name()))
        .map(primary ->
            Hit.onServer(
                server, own.value() + " " + own.name(), primary.value() + " " + primary.name()));
  }

  private static Stream<Hit> findLoggedPassword(ServerInspection standby) {
    return standby
        .missingPrivileges(PrivilegeQueries.MUTE_LOG)
        .filter(_ -> standby.has(Kind.CONNINFO_PASSWORD))
        .filter(_ -> !standby.setting("allow_alter_system").equals("off"))
        .map(privilege -> Hit.onServer(standby, "", privilege.grant()));
  }
}
