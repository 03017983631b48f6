package org.failoverdashboard.deployment;

import static org.assertj.core.api.Assertions.assertThat;

import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Runs the three-region deployment's etcd and Sentinel in network namespaces. */
@Tag("managers")
final class ThreeRegionsCredentialsIT {
  @Test
  void rollingUpgradeKeepsTheQuorumAndLocksOutStrangers(@TempDir Path directory) throws Exception {
    Process process =
        new ProcessBuilder(
                "unshare",
                "--map-root-user",
                "--net",
                "--pid",
                "--mount-proc",
                "--fork",
                "--kill-child",
                "src/test/bash/three-regions-credentials.sh",
                directory.toString())
            .redirectErrorStream(true)
            .start();

    String output = new String(process.getInputStream().readAllBytes(), StandardCharsets.UTF_8);

    assertThat(process.waitFor()).as(output).isZero();
  }
}
