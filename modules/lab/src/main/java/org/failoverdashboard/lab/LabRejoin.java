package org.failoverdashboard.lab;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.sql.Connection;
import java.sql.SQLException;
import org.failoverdashboard.common.postgres.Sql;

/**
 * Makes a node a standby of the current primary by a fresh copy. Starting a crashed primary
 * directly as a standby may diverge; a copy never does.
 */
record LabRejoin(LabCluster cluster, LabNode node, LabNode primary) {

  /** Can be repeated without harm; false when there was nothing to do. */
  boolean run() {
    if (node == primary) {
      throw new LabException(node.name() + " cannot be a standby of itself.");
    }
    if (!primary.isPrimary()) {
      throw new LabException(
          primary.name()
              + " is not a running primary. Specify the current primary, or start it first.");
    }
    if (node.streamsFrom(primary)) {
      return false;
    }
    copyAndStart();
    if (!cluster.await(() -> node.streamsFrom(primary))) {
      throw new LabException(
          node.name() + " started but is not streaming; see " + node.server().settings().log());
    }
    return true;
  }

  private void copyAndStart() {
    node.server().killHost();
    try {
      clonePrimary(primary, node.server().dataDirectory());
    } catch (SQLException | IOException e) {
      throw new LabException(
          "Cannot copy " + primary.name() + " to " + node.name() + ": " + e.getMessage(), e);
    }
    node.server().markStandby(cluster.conninfo(node, primary));
    node.server().start();
  }

  /**
   * Fills the emptied directory with a copy of the running primary, from which a standby can start:
   * without pg_basebackup, by the manual's low-level backup ("Making a Base Backup Using the Low
   * Level API").
   */
  private static void clonePrimary(LabNode primary, Path to) throws SQLException, IOException {
    try (Connection connection = primary.server().connect("postgres")) {
      Sql.execute(connection, "SELECT pg_backup_start('rejoin', fast => true)");
      DataDirectories.clear(to);
      DataDirectories.copyRunning(primary.server().dataDirectory(), to);
      String stopBackupSql = "SELECT labelfile FROM pg_backup_stop(wait_for_archive => false)";
      String backupLabel = Sql.one(connection, stopBackupSql, row -> row.getString(1));
      Files.writeString(to.resolve("backup_label"), backupLabel);
    }
  }
}
