package org.failoverdashboard.launcher;

/** A command that works on the installation on this host. */
public interface LauncherCommand {
  void run(CommandContext commandContext);

  /** Whether the command works without read access to the installation's settings files. */
  default boolean isUnprivileged() {
    return false;
  }
}
