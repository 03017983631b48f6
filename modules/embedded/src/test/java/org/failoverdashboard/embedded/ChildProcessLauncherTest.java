package org.failoverdashboard.embedded;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.EnabledOnOs;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.api.io.TempDir;

/**
 * Where the system's {@code setpriv} is older than the option to end children with their parent.
 */
@EnabledOnOs({OS.LINUX, OS.MAC})
final class ChildProcessLauncherTest {
  @TempDir private Path directory;

  /** The Java process that the test starts: its child takes a while to end in order. */
  static final class Parent {
    private Parent() {}

    public static void main(String[] arguments) throws Exception {
      Path directory = Path.of(arguments[0]);
      String slowShutdownScript =
          "trap 'sleep 1; echo in order; exit' TERM; echo up; while :; do sleep 0.1; done";
      ChildProcess child =
          ChildProcess.start(
              new ProcessUser.CurrentOsUser(),
              List.of("/bin/sh", "-c", slowShutdownScript),
              Map.of(),
              directory,
              directory.resolve("log"));
      while (!child.logTail().contains("up")) {
        TimeUnit.MILLISECONDS.sleep(10);
      }
      ChildProcessLauncher.killAllOnShutdown();
      ChildProcessLauncher.onShutdown(
          "stop",
          () -> {
            child.signal(Signal.TERM);
            child.awaitExit(Duration.ofSeconds(30));
          });
      System.exit(0);
    }
  }

  @Test
  void skipsSetprivWithoutParentDeathOption() throws IOException {
    Path setpriv = Files.writeString(directory.resolve("setpriv"), "--reuid <uid|user>");
    assertThat(setpriv.toFile().setExecutable(true)).isTrue();
    assertThat(ChildProcessLauncher.sendsParentDeathSignal(setpriv)).isFalse();

    Files.writeString(setpriv, "--pdeathsig keep|clear|<signame>");
    assertThat(ChildProcessLauncher.sendsParentDeathSignal(setpriv)).isTrue();
  }

  @Test
  void doesNotKillChildDuringGracefulShutdown() throws Exception {
    Process parent =
        new ProcessBuilder(
                Path.of(System.getProperty("java.home"), "bin", "java").toString(),
                "--enable-native-access=ALL-UNNAMED",
                "-XX:TieredStopAtLevel=1",
                "-cp",
                System.getProperty("java.class.path"),
                Parent.class.getName(),
                directory.toString())
            .inheritIO()
            .start();

    assertThat(parent.waitFor()).isZero();
    assertThat(directory.resolve("log")).content().contains("in order");
  }
}
