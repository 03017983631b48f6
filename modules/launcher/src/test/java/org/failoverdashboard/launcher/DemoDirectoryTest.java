package org.failoverdashboard.launcher;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Map;
import org.failoverdashboard.common.time.SystemTime;
import org.failoverdashboard.common.time.Time;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

final class DemoDirectoryTest {
  @TempDir private Path directory;

  @Test
  void emptiesOnlyWhatAnEarlierRunCreated() throws IOException {
    Path earlierDemo = DemoDirectory.lockAndClear(context(directory.resolve("earlier")));
    Path leftover = Files.createFile(earlierDemo.resolve("leftover"));
    // This process keeps the lock, so the second run needs another path.
    Path data = Files.createDirectory(directory.resolve("mine"));
    Path demo = Files.move(earlierDemo, data.resolve("demo"));
    Path userFile = Files.createFile(data.resolve("notes"));

    assertThat(DemoDirectory.lockAndClear(context(data))).isEqualTo(demo);

    assertThat(demo.resolve(leftover.getFileName())).doesNotExist();
    assertThat(userFile).exists();
  }

  @Test
  void refusesDirectoryThatItDidNotCreate() throws IOException {
    Path demo = Files.createDirectory(directory.resolve("demo"));
    Path userFile = Files.createFile(demo.resolve("notes"));

    assertThatThrownBy(() -> DemoDirectory.lockAndClear(context(directory)))
        .isInstanceOf(LauncherException.class)
        .hasMessageContainingAll(demo.toString(), "FAILOVER_DATA");

    assertThat(userFile).exists();
  }

  @Test
  void leavesDefaultDataDirectoryOfReleaseAlone() {
    Path release = directory.resolve("release");

    assertThat(DemoDirectory.of(context(release.resolve("data"))))
        .isEqualTo(StateDirectory.of(release, "demo"));
  }

  private CommandContext context(Path data) {
    Time time = new SystemTime();
    return new CommandContext(
        directory.resolve("release"),
        Map.of("FAILOVER_DATA", data.toString()),
        time,
        new CliConsole(System.out, time));
  }
}
