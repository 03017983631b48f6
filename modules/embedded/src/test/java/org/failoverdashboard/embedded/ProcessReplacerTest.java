package org.failoverdashboard.embedded;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.EnabledOnOs;
import org.junit.jupiter.api.condition.OS;

@EnabledOnOs({OS.LINUX, OS.MAC})
final class ProcessReplacerTest {
  /** The Java process that the test starts. */
  static final class Replaced {
    private Replaced() {}

    public static void main(String[] arguments) throws IOException {
      ProcessReplacer.exec(
          List.of("/bin/sh", "-c", "echo $$ $COLOUR $HOME"), Map.of("COLOUR", "two words"));
    }
  }

  @Test
  void execKeepsProcessIdEnvironmentAndOutput() throws Exception {
    Process process =
        new ProcessBuilder(
                Path.of(System.getProperty("java.home"), "bin", "java").toString(),
                "--enable-native-access=ALL-UNNAMED",
                "-XX:TieredStopAtLevel=1",
                "-cp",
                System.getProperty("java.class.path"),
                Replaced.class.getName())
            .redirectErrorStream(true)
            .start();

    String output = new String(process.getInputStream().readAllBytes()).strip();

    assertThat(process.waitFor()).isZero();
    assertThat(output).isEqualTo(process.pid() + " two words");
  }
}
