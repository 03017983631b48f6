package org.failoverdashboard.faults;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import org.failoverdashboard.embedded.ChildProcess;
import org.failoverdashboard.embedded.ProcessUser;
import org.failoverdashboard.embedded.Signal;

/** Controls an {@link InstanceProcess} from the test JVM. */
final class ChildInstance implements AutoCloseable {
  private final ChildProcess process;
  private final Path log;
  private final Runnable closeNetwork;

  /**
   * @param closeNetwork closes the network that the settings refer to, when the instance is closed
   */
  ChildInstance(LabInstanceSettings settings, Runnable closeNetwork, Path directory) {
    this.closeNetwork = closeNetwork;
    Path file = directory.resolve("observer-" + settings.name() + ".json");
    settings.write(file);
    List<String> command =
        List.of(
            Path.of(System.getProperty("java.home"), "bin", "java").toString(),
            "-XX:TieredStopAtLevel=1",
            "-XX:+UseSerialGC",
            "-Xmx256m",
            "-cp",
            System.getProperty("java.class.path"),
            InstanceProcess.class.getName(),
            file.toString());
    try {
      // Use a new file, so that the output of an earlier process with this name is not mixed in.
      log = Files.createTempFile(directory, "observer-" + settings.name(), ".log");
      process =
          ChildProcess.start(
              new ProcessUser.CurrentOsUser(),
              command,
              Map.of(),
              Path.of("").toAbsolutePath(),
              log);
    } catch (IOException failure) {
      throw new UncheckedIOException(failure);
    }
  }

  /** As {@code kill -9} does. */
  void kill() {
    process.killTree();
  }

  /** As {@code kill -STOP} does, or a very long garbage collection. */
  void pause() {
    process.signal(Signal.STOP);
  }

  void resume() {
    process.signal(Signal.CONT);
  }

  /** Whether it has seen enough of the lab's cluster to replace its primary. */
  boolean isReady() {
    return logLines().contains(InstanceProcess.READY_LINE);
  }

  List<String> logLines() {
    try {
      return Files.readAllLines(log);
    } catch (IOException failure) {
      throw new UncheckedIOException(failure);
    }
  }

  @Override
  public void close() {
    kill();
    closeNetwork.run();
  }
}
