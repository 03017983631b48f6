package org.failoverdashboard.core.readiness;

import java.util.List;
import java.util.Set;
import java.util.function.Function;
import java.util.function.Predicate;
import java.util.stream.Stream;
import org.failoverdashboard.core.api.Drawback;
import org.failoverdashboard.core.api.Finding.Severity;
import org.failoverdashboard.core.domain.SwitchoverRules;
import org.failoverdashboard.core.readiness.ReadinessCheck.Hit;
import org.failoverdashboard.core.readiness.ServerInspection.Fact;
import org.failoverdashboard.core.readiness.ServerInspection.Kind;
import org.failoverdashboard.regions.api.postgres.PrivilegeQueries;

/** Checks for data that a promotion would lose, corrupt or disclose. Each can be overridden. */
final class DataChecks {
  /** These remain as advice if another manager promotes the standbys. */
  static final Set<String> MONITOR_ONLY_IDS =
      Set.of(SwitchoverRules.UNLOGGED_RULE, Drawback.COLLATION_CHECK);

  static final List<ReadinessCheck> CHECKS =
      List.of(
          new ReadinessCheck(
              Drawback.COLLATION_CHECK,
              Severity.FORBIDS_SWITCHOVER,
              "a standby sorts text by another version of glibc or ICU than the primary; a failover needs the override too",
              DataChecks::findOtherCollations,
              "{node} uses the collations of {name}, and the primary those of {value}. If"
                  + " the sort orders differ, as across glibc 2.28, indexes can miss rows"
                  + " and allow duplicates after promotion.",
              "Run the same operating system release on all nodes. Otherwise override"
                  + " other-locales, and REINDEX each database on the new primary before clients write."),
          new ReadinessCheck(
              SwitchoverRules.UNLOGGED_RULE,
              Severity.FORBIDS_SWITCHOVER,
              "an unlogged table, which is not replicated, has data",
              hitsFromPrimary(
                  Kind.UNLOGGED,
                  _ -> true,
                  fact ->
                      (fact.value().isEmpty() ? "all" : fact.value())
                          + " in database "
                          + fact.name()),
              "{node} empties these unlogged tables when it is promoted: {name}.",
              "Use ALTER TABLE ... SET LOGGED on tables that must survive. Truncate the others, or"
                  + " override unlogged-tables. This query lists the unlogged tables of a database.",
              "SELECT oid::regclass FROM pg_class WHERE relpersistence = 'u' AND relkind = 'r'"),
          new ReadinessCheck(
              SwitchoverRules.UNSCANNED_RULE,
              Severity.FORBIDS_SWITCHOVER,
              "a database could not be scanned for unlogged tables",
              hitsFromPrimary(
                  Kind.UNVERIFIED,
                  fact -> fact.name().equals(SwitchoverRules.UNLOGGED_RULE),
                  Fact::value),
              "{node} may empty unlogged tables when it is promoted, because not every database could be scanned: {name}.",
              "Run failover setup {address}, or create failover_act.unlogged_databases() from"
                  + " docs/roles.sql on the primary. The scan then needs no login to other databases."),
          new ReadinessCheck(
              SwitchoverRules.PASSWORD_RULE,
              Severity.FORBIDS_SWITCHOVER,
              "a standby's primary_conninfo contains a password, and the Failover Dashboard role may not mute the log",
              ReadinessCheck.checkEachStandby((_, standby) -> findLoggedPassword(standby)),
              "{node} would write its replication password to the server log when it is repointed.",
              "Grant the privilege as a superuser on the primary, or move the password to .pgpass,"
                  + " as failover setup {address} does.",
              "{value}"));

  private DataChecks() {}

  /** Includes a primary that has just failed, because its last known facts affect the failover. */
  private static Stream<Fact> primaryFacts(ReadinessContext context, Kind kind) {
    return context.servers().stream()
        .filter(server -> server.node().id().equals(context.cluster().primary()))
        .flatMap(server -> server.all(kind));
  }

  private static Function<ReadinessContext, Stream<Hit>> hitsFromPrimary(
      Kind kind, Predicate<Fact> filter, Function<Fact, String> description) {
    return ReadinessCheck.checkEachStandby((context, standby) ->
        primaryFacts(context, kind)
            .filter(filter)
            .map(fact -> Hit.onServer(standby, description.apply(fact), "")));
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
        .filter(_ -> standby.firstFact(Kind.CONNINFO_PASSWORD).isPresent())
        .filter(_ -> !standby.setting("allow_alter_system").equals("off"))
        .map(privilege -> Hit.onServer(standby, "", privilege.grant()));
  }
}
