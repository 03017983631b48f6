package org.failoverdashboard.faults;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.failoverdashboard.common.time.Time;
import org.failoverdashboard.lab.Lab;
import org.failoverdashboard.lab.LabCluster;
import org.failoverdashboard.lab.RejoinScript;
import org.failoverdashboard.lab.control.LabControlServer;

/**
 * The target of the rejoin command in tests. It is initially unreachable, like a host that is still
 * down.
 */
final class RejoinTarget implements AutoCloseable {
  private final LabControlServer control;
  private final Path accessFile;
  private final String command;

  RejoinTarget(LabCluster cluster, Path directory, Time time) {
    control = LabControlServer.start(new Lab(List.of(cluster), time), directory, time);
    String rejoinCommand = RejoinScript.install(directory, Path.of("").toAbsolutePath());
    accessFile = directory.resolve("open");
    Path script = directory.resolve("through-the-door.sh");
    try {
      Files.writeString(
          script,
          "[ -e \"$1\" ] || { echo 'no route to host'; exit 255; }; while [ -s \"$1\" ]; do sleep 0.1; done; shift; exec \"$@\"\n");
    } catch (IOException failure) {
      throw new UncheckedIOException(failure);
    }
    command = "bash " + script + " " + accessFile + " " + rejoinCommand;
  }

  String rejoinCommand() {
    return command;
  }

  void open() {
    writeAccessFile("");
  }

  /** Lets the command start, but keeps it waiting until {@link #open}. */
  void hold() {
    writeAccessFile("hold");
  }

  private void writeAccessFile(String content) {
    try {
      Files.writeString(accessFile, content);
    } catch (IOException failure) {
      throw new UncheckedIOException(failure);
    }
  }

  void closeAccess() {
    try {
      Files.deleteIfExists(accessFile);
    } catch (IOException failure) {
      throw new UncheckedIOException(failure);
    }
  }

  @Override
  public void close() {
    control.close();
  }
}
