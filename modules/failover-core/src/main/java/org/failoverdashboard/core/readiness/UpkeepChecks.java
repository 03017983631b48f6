package org.failoverdashboard.core.readiness;

import static org.failoverdashboard.core.api.Finding.Severity.WORTH_KNOWING;
import static org.failoverdashboard.core.readiness.ReadinessCheck.RELOAD;
import static org.failoverdashboard.core.readiness.ReadinessCheck.hitsOn;
import static org.failoverdashboard.core.readiness.ReadinessCheck.ofAll;
import static org.failoverdashboard.core.readiness.ReadinessCheck.ofPrimary;

import java.util.List;
import org.failoverdashboard.core.readiness.Inspection.Fact;
import org.failoverdashboard.core.readiness.Inspection.Kind;
import org.failoverdashboard.core.readiness.ReadinessCheck.Hit;
import org.failoverdashboard.regions.api.postgres.RightQuestions;

/** Archives, slots, certificates and the like that need looking after. Forbids nothing. */
final class UpkeepChecks {
  static final List<ReadinessCheck> ROWS =
      List.of(
          new ReadinessCheck(
              "archive-first",
              WORTH_KNOWING,
              "a standby has a restore_command",
              facts ->
                  facts
                      .standbys()
                      .filter(standby -> standby.setting("restore_command").equals("true"))
                      .map(standby -> Hit.on(standby, "", "")),
              "{node} asks its archive for some six files, one after the other, before it takes"
                  + " writes: a failover takes as long, and a switchover is undone where one of them"
                  + " takes seconds.",
              "See how long restore_command takes for a file that is not there. Where that is long,"
                  + " take it away before a switchover, and reload (before PostgreSQL 14: restart).",
              "ALTER SYSTEM SET restore_command = ''" + RELOAD),
          new ReadinessCheck(
              "lost-slot",
              WORTH_KNOWING,
              "a replication slot keeps no WAL any more",
              ofAll(Kind.LOST_SLOT),
              "On {node} the slot {name} is lost ({value}): whoever streams by it cannot go on, now or"
                  + " after its next absence, and may have to be copied anew.",
              "Drop it, and end its sender right before while it is in use. The program makes those"
                  + " of standbys anew within a minute where it may; it ends no sender of the only"
                  + " standby that commits wait for, since they wait until that one is back.",
              "SELECT pg_terminate_backend(active_pid), pg_sleep(0.005) FROM pg_replication_slots"
                  + " WHERE slot_name = '{name}' AND active;\n"
                  + "SELECT pg_drop_replication_slot('{name}')"),
          new ReadinessCheck(
              "xmin-slot",
              WORTH_KNOWING,
              "an unused slot on a standby holds back VACUUM",
              facts -> facts.standbys().flatMap(standby -> hitsOn(standby, Kind.XMIN_SLOT)),
              "On {node} nobody uses the slot {name}, and it holds back VACUUM on the primary: dead"
                  + " rows pile up there.",
              "Bring back the standby whose slot it is. Drop it only where nobody will stream by"
                  + " it: who does would need a new copy.",
              "SELECT pg_drop_replication_slot('{name}')"),
          new ReadinessCheck(
              "other-slot-stays",
              WORTH_KNOWING,
              "somebody who is no node streams from the primary by a slot that a standby lacks",
              FollowerFindings::otherSlotsLacking,
              "{node} lacks the slot {name}, by which a backup or the like streams from the primary:"
                  + " were it the primary, that would stop, and miss WAL.",
              "Make it right after a failover, before that program goes on, and take a new base"
                  + " backup. Made before, it would keep WAL that nobody takes.",
              "SELECT pg_create_physical_replication_slot('{name}', true)"),
          new ReadinessCheck(
              "logical-slot-stays",
              WORTH_KNOWING,
              "the primary has a logical slot that a standby does not have ready",
              facts ->
                  facts
                      .standbys()
                      .flatMap(standby -> FollowerFindings.logicalSlotsLacking(facts, standby)),
              "{node} lacks the logical slots {name}: were it the primary, subscribers and change"
                  + " capture would stop, or miss rows.",
              "From PostgreSQL 17 on have them follow: failover = true on the slot, and"
                  + " sync_replication_slots = on there, with hot_standby_feedback, a"
                  + " primary_slot_name, and a dbname in primary_conninfo. Before, the extension"
                  + " pg_failover_slots"
                  + " has them follow; without it make them anew on the new primary before anybody"
                  + " writes.",
              null),
          new ReadinessCheck(
              "subscribers-would-wait",
              WORTH_KNOWING,
              "synchronized_standby_slots of a standby names the slot by which it streams itself,"
                  + " or one that it lacks",
              facts -> facts.standbys().flatMap(FollowerFindings::awaitedInVain),
              "Were {node} the primary, its logical subscribers might get nothing: by"
                  + " synchronized_standby_slots they would wait for {name}.",
              "Name there only the slots of the others. A copy by pg_basebackup has the setting of"
                  + " its primary.",
              "ALTER SYSTEM SET synchronized_standby_slots = '{value}'" + RELOAD),
          new ReadinessCheck(
              "slot-sync-waits",
              WORTH_KNOWING,
              "a standby of 17.0 to 17.9 or 18.0 to 18.3 has sync_replication_slots on, and the"
                  + " program is no superuser",
              facts ->
                  facts
                      .standbys()
                      .filter(UpkeepChecks::waitsForSlotSync)
                      .map(standby -> Hit.on(standby, "", "")),
              "{node} could wait up to 15 minutes to take writes if its primary froze: its slot"
                  + " sync worker waits for that one, and the program may not end it.",
              "Update to 17.10 or 18.4, or make the program's user a superuser.",
              null),
          new ReadinessCheck(
              "other-locales",
              WORTH_KNOWING,
              "a standby sorts text by another version of the C library than the primary",
              FollowerFindings::sortingOtherwise,
              "{node} sorts text by glibc {name}, and its primary by {value}. Where their orders"
                  + " differ, as before and since 2.28, indexes would miss rows there, and take"
                  + " duplicates for unique, were it the primary.",
              "Run the same system release on all nodes; or REINDEX each database right after the"
                  + " switchover, before clients write.",
              null),
          new ReadinessCheck(
              "unlogged-tables",
              WORTH_KNOWING,
              "the primary has unlogged tables, which are on no standby",
              facts ->
                  facts.primary().stream()
                      .flatMap(primary -> primary.all(Kind.UNLOGGED))
                      .flatMap(found ->
                          facts
                              .standbys()
                              .map(standby -> Hit.on(standby, found.name(), found.value()))),
              "Were {node} the primary, the unlogged tables of these databases would be empty"
                  + " there: {name}.",
              "Set those LOGGED whose rows count. In each database this lists them.",
              "SELECT oid::regclass FROM pg_class WHERE relpersistence = 'u' AND relkind = 'r'"),
          new ReadinessCheck(
              "prepared-transaction",
              WORTH_KNOWING,
              "the primary has prepared transactions",
              ofPrimary(Kind.PREPARED),
              "{node} has prepared transactions ({name}): they go over to a new primary and hold"
                  + " their locks there until somebody ends them.",
              "End those that nobody remembers, in the database {value}.",
              "ROLLBACK PREPARED '{name}'"),
          new ReadinessCheck(
              "certificate-ends",
              WORTH_KNOWING,
              "the certificate of a server ends within 30 days",
              ofAll(Kind.CERTIFICATE),
              "The certificate of {node} ends on {name}: whoever checks it can sign in no more from"
                  + " then on, standbys and this program among them.",
              "Renew it, and reload.",
              "SELECT pg_reload_conf()"),
          new ReadinessCheck(
              "password-ends",
              WORTH_KNOWING,
              "the password by which the program or a standby signs in ends within 30 days",
              facts ->
                  facts.primary().stream()
                      .flatMap(primary -> primary.all(Kind.PASSWORD_END))
                      .map(role -> Hit.everywhere(role.name(), role.value())),
              "The password of {name} ends on {value}: from then on no server lets in who signs in"
                  + " by it, this program or a standby.",
              "Give it another one, here too, or let it last.",
              "ALTER ROLE \"{name}\" VALID UNTIL 'infinity'"),
          new ReadinessCheck(
              "no-fsync",
              WORTH_KNOWING,
              "a server has fsync off",
              facts ->
                  facts
                      .answered()
                      .filter(server -> server.setting("fsync").equals("off"))
                      .map(server -> Hit.on(server, "", "")),
              "{node} does not wait for its disk (fsync is off): what it confirmed may be lost, and"
                  + " its data destroyed, when its host loses power.",
              "Switch fsync on, unless all that is there can be made anew.",
              "ALTER SYSTEM SET fsync = on" + RELOAD),
          new ReadinessCheck(
              "archiving-fails",
              WORTH_KNOWING,
              "a server's last attempt to archive WAL failed",
              ofAll(Kind.ARCHIVE_FAILURE),
              "{node} cannot archive its WAL since {value}: it piles up until the disk is full, and"
                  + " then the server stops.",
              "See in its log what archive_command says.",
              "SELECT * FROM pg_stat_archiver"));

  private UpkeepChecks() {}

  /** As a promotion did before 17.10 and 18.4 (slotsync.c, {@code ShutDownSlotSync}). */
  private static boolean waitsForSlotSync(Inspection standby) {
    int version = standby.first(Kind.SERVER).map(Fact::value).map(Integer::valueOf).orElse(0);
    return standby.setting("sync_replication_slots").equals("on")
        && (version < 170_010 || (version >= 180_000 && version < 180_004))
        && standby.missing(RightQuestions.SUPERUSERS).findAny().isPresent();
  }
}
