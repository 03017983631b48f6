package org.failoverdashboard.faults;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Map;
import org.failoverdashboard.core.api.ManagerStatus;
import org.failoverdashboard.core.supervise.operations.ManagerClient.ManagerResponse;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Checks the requests against the CRD schema, and how Kubernetes errors are handled. */
final class CloudNativePgClientTest {
  @TempDir private Path directory;
  private StandInKubernetes kubernetes;
  private CloudNativePgFixture east;

  @BeforeEach
  void start() throws IOException {
    kubernetes = new StandInKubernetes(directory);
    east = new CloudNativePgFixture(directory);
  }

  @AfterEach
  void stop() {
    kubernetes.close();
  }

  @Test
  void switchoverSetsTheTargetAndKeepsOtherConditions() throws InterruptedException {
    assertThat(east.switchOver(east.status()))
        .isEqualTo(ManagerResponse.inProgress("the switchover to east-2 was requested"));
    assertThat(kubernetes.text("east", "/status/targetPrimary")).isEqualTo("east-2");
    assertThat(kubernetes.text("east", "/status/targetPrimaryTimestamp"))
        .matches(".*T.{8}\\.\\d{6}Z");
    assertThat(kubernetes.text("east", "/status/conditions/0/type"))
        .isEqualTo("ContinuousArchiving");
    assertThat(kubernetes.text("east", "/status/conditions/1/status")).isEqualTo("False");
  }

  @Test
  void schemaRejectsUnknownAndInvalidFields() throws InterruptedException {
    assertThat(
            east.patch(Map.of("spec", Map.of("replica", Map.of("token", "x", "source", ""))))
                .words())
        .contains("422", "spec.replica.token", "spec.replica.source");
  }

  @Test
  void retriesPatchAfterUnrelatedConcurrentChange() throws InterruptedException {
    kubernetes.beforePatch =
        () -> {
          kubernetes.set("east", "/metadata/labels", "team", "billing");
          kubernetes.beforePatch = () -> {};
        };
    assertThat(east.switchOver(east.status()).begun()).isTrue();
    assertThat(kubernetes.patches).hasSize(2);
  }

  @Test
  void stopsRetryingPatchAfterThreeConflicts() throws InterruptedException {
    kubernetes.beforePatch = () -> kubernetes.set("east", "/metadata/labels", "team", "billing");
    ManagerResponse response = east.switchOver(east.status());
    assertThat(response.begun()).isFalse();
    assertThat(response.words()).contains("409");
    assertThat(kubernetes.patches).hasSize(3);
  }

  @Test
  void doesNotOverwriteAConcurrentFailover() throws InterruptedException {
    kubernetes.beforePatch = () -> kubernetes.set("east", "/status", "targetPrimary", "pending");
    assertThat(east.switchOver(east.status()).words()).contains("changed after the safety checks");
    assertThat(kubernetes.text("east", "/status/targetPrimary")).isEqualTo("pending");
  }

  @Test
  @Tag("slow")
  void timeoutHasUnknownResultAndIsNotRetried() throws InterruptedException {
    kubernetes.respondsToPatches = false;
    assertThat(east.switchOver(east.status()))
        .isEqualTo(ManagerResponse.inProgress("the Kubernetes API did not respond within 5 s"));
    assertThat(kubernetes.patches).hasSize(1);
  }

  @Test
  void reportsMissingPermissionsInAdvance() throws InterruptedException {
    ManagerStatus checkedStatus = east.status();
    kubernetes.forbidden.add("east");
    assertThat(east.topology().blocker()).contains("403");
    assertThat(east.status().denial()).as("a switchover within the cluster").isNull();
    kubernetes.forbidden.add("east/status");
    assertThat(east.status().silence()).contains("403", "Role");
    assertThat(east.switchOver(checkedStatus).begun()).isFalse();
  }

  @Test
  void failedArchivingBlocksOnlyADemotion() throws InterruptedException {
    assertThat(east.topology().blocker()).isNull();
    kubernetes.set("east", "/status/conditions/1", "status", "False");
    assertThat(east.topology().blocker()).contains("WAL archiving fails");
    assertThat(east.status().denial()).as("a switchover within the cluster").isNull();
    kubernetes.set("east", "/spec/replica", "primary", "west");
    assertThat(east.topology().blocker()).as("the promotion of a replica cluster").isNull();
  }

  @Test
  void rejectsKubernetesResourceOfAnotherCluster() throws InterruptedException {
    kubernetes.set("east", "/metadata/annotations", "failover-dashboard/cluster", "staging");
    assertThat(east.status().silence()).endsWith("failover-dashboard/cluster=east");
  }

  @ParameterizedTest
  @CsvSource({
    "token, hunter2, renew",
    "token, hunter2 x, one bearer token",
    "server, ftp://127.0.0.1, must contain a URL"
  })
  void reloadsConnectionSettingsAndNeverRevealsToken(String file, String content, String message)
      throws IOException, InterruptedException {
    assertThat(east.status().silence()).isNull();
    Files.writeString(directory.resolve("local").resolve(file), content);
    assertThat(east.status().silence()).contains(message).doesNotContain("hunter2");
  }

  @ParameterizedTest
  @CsvSource({
    "/metadata/annotations, cnpg.io/reconciliationLoop, disabled, does not reconcile",
    "/metadata/annotations, cnpg.io/fencedInstances, [\"east-1\"], fenced",
    "/status, phase, Upgrading cluster, Upgrading cluster"
  })
  void reportsWhyTheOperatorCannotSwitchOver(
      String parent, String field, String value, String message) throws InterruptedException {
    kubernetes.set("east", parent, field, value);
    assertThat(east.status().denial()).contains(message);
  }
}
