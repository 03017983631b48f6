package org.failoverdashboard.faults;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.sql.SQLException;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.api.io.TempDir;

/**
 * Gives a test class its own lab. The lab is repaired and verified after each test, or replaced if
 * that fails.
 */
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
abstract class DedicatedLab {
  FaultLab lab;
  private Path directory;
  private int startCount;
  private boolean open;

  FaultLab.Plan plan() {
    return FaultLab.plan();
  }

  @BeforeAll
  void start(@TempDir Path directory) throws IOException, SQLException {
    this.directory = directory;
    startLab();
  }

  @BeforeEach
  void restartIfClosed() throws IOException, SQLException {
    if (!open) {
      startLab();
    }
  }

  private void startLab() throws IOException, SQLException {
    lab = plan().start(Files.createDirectories(directory.resolve(String.valueOf(++startCount))));
    open = true;
  }

  @AfterEach
  void restoreAndVerify() throws SQLException {
    try {
      if (open) {
        lab.restoreAndVerify();
      }
    } catch (SQLException | RuntimeException | AssertionError failure) {
      stop();
      throw failure;
    }
  }

  @AfterAll
  void stop() {
    if (open) {
      open = false;
      lab.close();
    }
  }
}
