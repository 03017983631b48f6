package org.failoverdashboard.core.readiness;

import java.util.Optional;
import org.failoverdashboard.common.postgres.AlterSystem;
import org.failoverdashboard.core.readiness.ServerInspection.Fact;
import org.failoverdashboard.core.readiness.ServerInspection.Kind;
import org.failoverdashboard.regions.api.policy.Policy;
import org.failoverdashboard.regions.api.postgres.PrivilegeQueries;

/**
 * Decides on each node's {@code wal_keep_size}. Unlike a slot, that setting bounds the retained WAL
 * by itself, and also applies when a former primary boots.
 *
 * <p>The value is written in bytes, which tells it from a user's. A user's value takes precedence,
 * except for the default of 0 in postgresql.conf.
 */
public final class WalRetentionRules {
  static final String PRIVILEGE = "set-wal-keep-size";

  /** rejoin.sh sets this during a shutdown. It would fill the disk if the script was killed. */
  private static final String SCRIPT_VALUE = "1000TB";

  private WalRetentionRules() {}

  /**
   * Returns the statement that applies the policy to the server; empty if none is needed or
   * allowed.
   */
  public static Optional<String> change(Policy policy, ServerInspection server) {
    if (server
            .missingPrivileges(PRIVILEGE, PrivilegeQueries.READ_SETTINGS_FILES)
            .findAny()
            .isPresent()
        || server.firstFact(Kind.BROKEN_FILE).isPresent()) {
      return Optional.empty();
    }
    Optional<String> managedValue =
        server
            .all(Kind.WAL_KEEP_ENTRY)
            .filter(WalRetentionRules::isManaged)
            .map(Fact::name)
            .findFirst();
    if (policy.walRetentionBytes() == 0 || isSetByUser(server)) {
      return managedValue.map(_ -> AlterSystem.statement("wal_keep_size", null));
    }
    String desiredValue = policy.walRetentionBytes() + "B";
    return managedValue.filter(desiredValue::equals).isPresent()
        ? Optional.empty()
        : Optional.of(AlterSystem.statement("wal_keep_size", desiredValue));
  }

  static boolean isSetByUser(ServerInspection server) {
    return server
        .all(Kind.WAL_KEEP_ENTRY)
        .anyMatch(
            entry -> isAlterSystem(entry) ? !isManaged(entry) : !entry.name().matches("0\\D*"));
  }

  private static boolean isManaged(Fact entry) {
    return isAlterSystem(entry)
        && (entry.name().matches("\\d+B") || entry.name().equals(SCRIPT_VALUE));
  }

  private static boolean isAlterSystem(Fact entry) {
    return entry.value().equals("auto");
  }
}
