package org.failoverdashboard.common.postgres;

/**
 * Names the copy of a WAL consumer's physical slot. The name marks it as safe to advance and drop,
 * and contains the original's name for use after a promotion.
 */
public final class WalSlotCopy {
  private static final String PREFIX = "failover_copy_of_";
  private static final int MAX_NAME_LENGTH = 63;

  private WalSlotCopy() {}

  public static String nameFor(String original) {
    return PREFIX + original;
  }

  /** Whether the copy's name would fit into a slot name. */
  public static boolean canCopy(String original) {
    return !isCopy(original) && nameFor(original).length() <= MAX_NAME_LENGTH;
  }

  public static boolean isCopy(String slot) {
    return slot.startsWith(PREFIX);
  }

  public static String originalOf(String copy) {
    return copy.substring(PREFIX.length());
  }
}
