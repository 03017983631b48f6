package org.failoverdashboard.core.slots;

import java.util.HexFormat;
import java.util.Set;
import org.failoverdashboard.common.postgres.Lsn;
import org.failoverdashboard.common.secrets.Sha256;

/**
 * A logical replication slot on one server.
 *
 * @param confirmed the position from which it delivers changes; zero while it is being created
 * @param retained the bytes of WAL that it retains
 */
public record LogicalSlot(
    String name, String database, String plugin, Lsn confirmed, long retained, Set<Flag> flags) {
  private static final String COPY_PREFIX = "failover_copy_";

  /** A property from {@code pg_replication_slots}. */
  public enum Flag {
    ACTIVE,
    TEMPORARY,
    INVALIDATED,
    TWO_PHASE,
    FAILOVER,
    SYNCED,
    /** Its consumer is a superuser, and the Failover Dashboard role is not. */
    PROTECTED_CONSUMER
  }

  public LogicalSlot {
    flags = Set.copyOf(flags);
  }

  public boolean is(Flag flag) {
    return flags.contains(flag);
  }

  /**
   * Returns the name of this slot's copies. It is a hash, because names are limited to 63 bytes.
   */
  public String copyName() {
    byte[] hash = Sha256.of(String.join("\0", name, database, plugin));
    return COPY_PREFIX + HexFormat.of().formatHex(hash, 0, 16);
  }

  public static boolean isCopy(String name) {
    return name.matches(COPY_PREFIX + "[0-9a-f]{32}");
  }

  boolean isUsable() {
    return !is(Flag.TEMPORARY) && !is(Flag.INVALIDATED) && !confirmed.equals(Lsn.ZERO);
  }

  /** Whether this slot delivers every change that the other's consumer has yet to confirm. */
  boolean covers(LogicalSlot other) {
    return isUsable()
        && database.equals(other.database)
        && plugin.equals(other.plugin)
        && (is(Flag.SYNCED) || confirmed.compareTo(other.confirmed) <= 0);
  }
}
