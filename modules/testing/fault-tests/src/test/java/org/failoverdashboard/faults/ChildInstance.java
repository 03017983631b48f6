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
  private final String name;
  private final ChildProcess process;
  private final Path log;
  private final Runnable closeNetwork;

  private ChildInstance(String name, ChildProcess process, Path log, Runnable closeNetwork) {
    this.name = name;
    this.process = process;
    this.log = log;
    this.closeNetwork = closeNetwork;
  }

  /**
   * @param closeNetwork ends that over which the settings lead, with the observer
   */
  static ChildInstance start(LabInstanceSettings settings, Runnable closeNetwork, Path directory) {
    Path file = directory.resolve("observer-" + settings.name() + ".properties");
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
      // Of its own: what an earlier process of that name told is another story.
      Path log = Files.createTempFile(directory, "observer-" + settings.name(), ".log");
      return new ChildInstance(
          settings.name(),
          ChildProcess.start(
              new ProcessUser.CurrentOsUser(),
              command,
              Map.of(),
              Path.of("").toAbsolutePath(),
              log),
          log,
          closeNetwork);
    } catch (IOException failure) {
      throw new UncheckedIOException(failure);
    }
  }

  String name() {
    return name;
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

  List<EmittedEvent> emittedEvents() {
    return logLines().stream().filter(EmittedEvent::isEventLine).map(EmittedEvent::parse).toList();
  }

  private List<String> logLines() {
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
