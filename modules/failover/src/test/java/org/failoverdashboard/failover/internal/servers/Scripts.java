package org.failoverdashboard.failover.internal.servers;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.util.List;
import org.failoverdashboard.embedded.PortAllocator;

/** Runs shell scripts for tests. */
final class Scripts {
  static final String REJOIN = "target/scripts/rejoin.sh";

  private Scripts() {}

  /** Returns the output, and fails the test unless the command succeeds. */
  static String run(List<String> command) throws IOException, InterruptedException {
    Process process = new ProcessBuilder(command).redirectErrorStream(true).start();
    String output = new String(process.getInputStream().readAllBytes(), StandardCharsets.UTF_8);
    assertThat(process.waitFor()).as("%s", output).isZero();
    return output.strip();
  }

  static String freePort() {
    return Integer.toString(PortAllocator.shared().next());
  }
}
