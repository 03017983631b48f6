package org.failoverdashboard.web.system;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;

/** The base of tests that edit the inventory and must leave it unchanged. */
abstract class UnchangedInventory {
  static final String JSON = "application/json";

  final RunningSystem system = RunningSystem.get();
  final AdminRestClient adminRestClient = new AdminRestClient(system.dashboard().program());
  String before = "";

  @BeforeEach
  void saveInventory() throws IOException, InterruptedException {
    before = adminRestClient.get("/inventory").text();
  }

  @AfterEach
  void assertInventoryUnchanged() throws IOException, InterruptedException {
    assertThat(adminRestClient.get("/inventory").text()).isEqualTo(before);
  }
}
