package org.failoverdashboard.faults;

import java.nio.file.Path;
import java.sql.SQLException;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.api.io.TempDir;

/** The tests of the class have a lab to themselves. After each test it is mended and judged. */
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
abstract class OwnLab {
  FaultLab lab;

  abstract FaultLab.Plan plan();

  @BeforeAll
  void start(@TempDir Path directory) throws SQLException {
    lab = plan().start(directory);
  }

  @AfterEach
  void settle() throws SQLException {
    lab.settle();
  }

  @AfterAll
  void stop() {
    lab.close();
  }
}
