package org.failoverdashboard.core.api;

/**
 * A readiness finding that makes a standby a worse primary than another with the same data.
 *
 * @param node the standby's name
 * @param check the id of the finding's check
 */
public record Drawback(String node, Harm harm, String check) {
  /** What promoting the standby would cause, least harmful first. */
  public enum Harm {
    REDUCED_SERVICE,
    CLIENT_OUTAGE,
    FAILED_PROMOTION
  }

  /** The only drawback that excludes a standby, unless a request overrides it. */
  public static final String COLLATION_CHECK = "other-locales";
}
