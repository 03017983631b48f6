package org.failoverdashboard.web.page;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import org.failoverdashboard.fixtures.deployment.Deployment;
import org.failoverdashboard.web.system.AdminRestClient;
import org.failoverdashboard.web.system.RunningSystem;

/** A paused cluster without a running server, which a test may change and delete. */
final class SpareCluster {
  static final String NAME = "spare";
  static final String NODE = "spare-1";
  static final String REGION = "spare-region";

  private static final String INVENTORY =
      """
      regions:
        - {code: spare-region, name: Spare, latitude: 1, longitude: 1}
      clusters:
        - name: spare
          paused: true
          nodes:
            - {name: spare-1, region: spare-region, role: primary, host: 127.0.0.1, port: %d, user: failover, password: unused}
      """;

  private final RunningSystem system = RunningSystem.get();
  private final AdminRestClient admin = new AdminRestClient(system.dashboard().program());
  private final String inventoryBefore;

  SpareCluster() throws IOException, InterruptedException {
    inventoryBefore = admin.get("/inventory").response().body();
  }

  void create() {
    importInventory("check=false", INVENTORY.formatted(Deployment.freePort()));
  }

  void delete() throws IOException, InterruptedException {
    AdminRestClient.Answer answer = admin.delete("/clusters/" + NAME, "*");
    assertThat(answer.status()).as(answer.response().body()).isEqualTo(204);
  }

  /** Deletes it by restoring the earlier inventory. */
  void prune() {
    importInventory("prune=true", inventoryBefore);
  }

  private void importInventory(String option, String yaml) {
    system.dashboard().client().postYaml(BrowserTestBase.IMPORT_PATH + "&" + option, yaml);
  }
}
