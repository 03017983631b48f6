package org.failoverdashboard.failover.internal.commands;

import static org.assertj.core.api.Assertions.assertThat;

import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import org.failoverdashboard.common.time.SystemTime;
import org.failoverdashboard.common.time.Time;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

@Timeout(60)
class CommandRunnerTest {

  private static final Duration LONG_TIMEOUT = Duration.ofMinutes(5);
  private final Time time = new SystemTime();

  private CommandRunner.Result run(String... arguments) throws InterruptedException {
    return CommandRunner.run(List.of(arguments), LONG_TIMEOUT, () -> true, time);
  }

  @Test
  void argumentsDoNotPassThroughAShell() throws InterruptedException {
    assertThat(run("/bin/echo", "$HOME; *").output()).isEqualTo("$HOME; *");
  }

  @Test
  void keepsTheEndOfLongOutputWithoutControlCharacters() throws InterruptedException {
    CommandRunner.Result result =
        run("/bin/sh", "-c", "cat; seq 50000; printf 'de\\000nied' >&2; exit 3");

    assertThat(result.summary()).isEqualTo("exited with code 3: denied");
    assertThat(result.output()).hasSizeLessThan(CommandRunner.MAX_OUTPUT_BYTES).contains("50000");
  }

  @Test
  void aMissingExecutableIsAFailure() throws InterruptedException {
    CommandRunner.Result result = run("/no/such/command");

    assertThat(result.succeeded()).isFalse();
    assertThat(result.summary()).startsWith("could not be run");
  }

  @Test
  void cancellationKillsChildrenThatIgnoreSigterm(@TempDir Path directory) throws Exception {
    Path pid = directory.resolve("pid");
    List<String> command =
        List.of(
            "/bin/sh", "-c", "trap '' TERM; sleep 100 & echo $! > \"$0\"; wait", pid.toString());

    CommandRunner.Result result =
        CommandRunner.run(command, LONG_TIMEOUT, () -> pid.toFile().length() == 0, time);

    assertThat(result.summary()).isEqualTo("was canceled");
    long childPid = Long.parseLong(Files.readString(pid).strip());
    // A zombie has no command. The test times out if the child survives.
    while (ProcessHandle.of(childPid).flatMap(it -> it.info().command()).isPresent()) {
      time.sleep(Duration.ofMillis(10));
    }
  }
}
