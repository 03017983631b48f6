package org.failoverdashboard.web.system;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;

/** Tests that edit the inventory of the running program, and leave it as they found it. */
abstract class UnchangedInventory {
  static final String JSON = "application/json";

  final RunningSystem system = RunningSystem.get();
  final Rest rest = new Rest(system.program().program());
  String before = "";

  @BeforeEach
  void remember() throws IOException, InterruptedException {
    before = rest.get("/inventory").text();
  }

  @AfterEach
  void whatATestMadeIsGone() throws IOException, InterruptedException {
    assertThat(rest.get("/inventory").text()).isEqualTo(before);
  }
}
