package org.failoverdashboard.common;

/** Exit codes of the server process that its launcher acts on. */
public final class ExitCodes {
  /**
   * The watchdog ended the process, which should be restarted. This is EX_TEMPFAIL of sysexits.h.
   */
  public static final int STALLED = 75;

  private ExitCodes() {}
}
