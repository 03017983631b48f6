package org.failoverdashboard.core.readiness;

import static java.time.Duration.ZERO;
import static org.failoverdashboard.core.api.Finding.Severity.WORTH_KNOWING;
import static org.failoverdashboard.core.readiness.ReadinessCheck.RELOAD_SQL;
import static org.failoverdashboard.core.readiness.ReadinessCheck.check;

import java.util.List;
import org.failoverdashboard.core.api.Condition.Input;
import org.failoverdashboard.core.api.Condition.Trait;
import org.failoverdashboard.core.api.FindingAlert.Evidence;
import org.failoverdashboard.core.readiness.ReadinessCheck.Hit;
import org.failoverdashboard.core.readiness.ServerInspection.Fact;
import org.failoverdashboard.core.readiness.ServerInspection.Kind;
import org.failoverdashboard.regions.api.postgres.PrivilegeQueries;

/** Advisory checks for archives, slots, certificates and passwords. They block nothing. */
public final class MaintenanceChecks {
  public static final ReadinessCheck LOGICAL_SLOT_STAYS =
      check("logical-slot-stays", WORTH_KNOWING)
          .onStandbys(StandbyFindings::findMissingLogicalSlots)
          .texts(
              "the primary has a logical slot that a standby does not have ready",
              "{node} lacks the logical slots {name}: after a failover, or a switchover without preserve_logical_slots, their consumers would stop or miss rows.",
              "On PostgreSQL 17 or later, set failover = true on the slot. On the standby, set sync_replication_slots, hot_standby_feedback, primary_slot_name and a dbname in primary_conninfo. On older versions, use pg_failover_slots or recreate the slots on the new primary before clients write.");

  static final ReadinessCheck NO_FSYNC =
      check("no-fsync", WORTH_KNOWING)
          .onServers(it -> it.hitIf(it.setting("fsync").equals("off")))
          .texts(
              "a server has fsync off",
              "{node} has fsync off, so a power failure can lose commits and corrupt its data.",
              "Enable fsync unless all data can be recreated.")
          .sql("ALTER SYSTEM SET fsync = on" + RELOAD_SQL)
          .traits(Trait.REDUCES_SERVICE);

  static final List<ReadinessCheck> CHECKS =
      List.of(
          check("archive-first", WORTH_KNOWING)
              .onStandbys((_, it) -> it.hitIf(it.setting("restore_command").equals("true")))
              .texts(
                  "a standby has a restore_command",
                  "{node} runs restore_command about six times during promotion, so a slow archive delays a failover and can make a switchover roll back.",
                  "Measure how long restore_command takes for a missing file. If it takes seconds, clear it before a switchover and reload (restart before PostgreSQL 14).")
              .sql("ALTER SYSTEM SET restore_command = ''" + RELOAD_SQL),
          check("lost-slot", WORTH_KNOWING)
              .onServers(it -> it.hits(Kind.LOST_SLOT))
              .texts(
                  "a replication slot is invalidated",
                  "The slot {name} on {node} is invalidated ({value}): its consumer cannot resume streaming and may need to be rebuilt.",
                  "Terminate its WAL sender, if any, and drop the slot. Given the privilege, Failover Dashboard recreates standby slots within a minute, unless that would disconnect the only synchronous standby.")
              .sql(
                  "SELECT pg_terminate_backend(active_pid), pg_sleep(0.005) FROM pg_replication_slots WHERE slot_name = '{name}' AND active;\nSELECT pg_drop_replication_slot('{name}')"),
          check("xmin-slot", WORTH_KNOWING)
              .onStandbys((_, standby) -> standby.hits(Kind.XMIN_SLOT))
              .texts(
                  "an unused slot on a standby holds back VACUUM",
                  "The unused slot {name} on {node} holds back VACUUM on the primary, which causes table bloat.",
                  "Restart the standby that uses the slot. Drop the slot only if it is no longer needed, because its standby would need a new base backup.")
              .sql("SELECT pg_drop_replication_slot('{name}')"),
          check("other-slot-stays", WORTH_KNOWING)
              .detect(StandbyFindings::findMissingExternalSlots)
              .texts(
                  "an external consumer streams from the primary using a slot that a standby lacks",
                  "{node} lacks the slot {name}, used by an external consumer such as a backup tool, which would stop and miss WAL after a failover.",
                  "Failover Dashboard normally copies the slot within a minute. That needs the REPLICATION attribute, room in max_replication_slots, and a slot name of at most 46 characters."),
          LOGICAL_SLOT_STAYS,
          check("slot-sync-waits", WORTH_KNOWING)
              .onStandbys((_, it) -> it.hitIf(waitsForSlotSync(it)))
              .texts(
                  "a standby on 17.0 to 17.9 or 18.0 to 18.3 has sync_replication_slots on, and the Failover Dashboard role is not a superuser",
                  "{node} could take up to 15 minutes to promote if the primary hangs, because Failover Dashboard cannot terminate its slot sync worker.",
                  "Update to 17.10 or 18.4, or make the Failover Dashboard role a superuser."),
          check("prepared-transaction", WORTH_KNOWING)
              .onPrimary((_, it) -> it.hits(Kind.PREPARED))
              .texts(
                  "the primary has prepared transactions",
                  "{node} has prepared transactions ({name}), which keep their locks on a new primary until they are committed or rolled back.",
                  "Roll back any abandoned ones in database {value}.")
              .sql("ROLLBACK PREPARED '{name}'"),
          check("certificate-ends", WORTH_KNOWING)
              .needs(Input.CERTIFICATE)
              .onServers(it -> it.hits(Kind.CERTIFICATE))
              .texts(
                  "a server certificate expires within 30 days",
                  "The certificate of {node} expires on {name}, after which standbys and clients that verify it cannot connect.",
                  "Renew it, and reload.")
              .sql("SELECT pg_reload_conf()")
              .warning(ZERO, Evidence.CHECK_PASSES, "The expiring certificate is no longer in use"),
          check("password-ends", WORTH_KNOWING)
              .detect(context ->
                  context
                      .primaryFacts(Kind.PASSWORD_END)
                      .map(
                          role -> Hit.clusterWide(role.name().replace("\"", "\"\""), role.value())))
              .texts(
                  "a monitoring or replication password expires within 30 days",
                  "The password of {name} expires on {value}, after which monitoring or replication connections using it will fail.",
                  "Change the password, also in the inventory, or extend its validity.")
              .sql("ALTER ROLE \"{name}\" VALID UNTIL 'infinity'"),
          NO_FSYNC);

  private MaintenanceChecks() {}

  /** As a promotion did before 17.10 and 18.4 (slotsync.c, {@code ShutDownSlotSync}). */
  private static boolean waitsForSlotSync(ServerInspection standby) {
    int version = standby.firstFact(Kind.SERVER).map(Fact::value).map(Integer::valueOf).orElse(0);
    return standby.setting("sync_replication_slots").equals("on")
        && (version < 170_010 || (version >= 180_000 && version < 180_004))
        && standby.lacks(PrivilegeQueries.END_SUPERUSER_SESSIONS);
  }
}
