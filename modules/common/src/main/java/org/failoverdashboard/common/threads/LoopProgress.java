package org.failoverdashboard.common.threads;

/** A loop that must keep running, with the number of rounds that it has completed. */
public record LoopProgress(Thread thread, long rounds) {
  /**
   * Whether the thread waits for a timeout, a name server or its subtasks. A restart would not help
   * such a loop.
   */
  public boolean isInBoundedWait() {
    if (thread.getState() == Thread.State.TIMED_WAITING) {
      return true;
    }
    for (StackTraceElement frame : thread.getStackTrace()) {
      if (frame.getClassName().equals("java.net.InetAddress")
          || (frame.getClassName().equals("java.lang.Thread")
              && frame.getMethodName().equals("join"))) {
        return true;
      }
    }
    return false;
  }
}
