package org.failoverdashboard.web.system;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;

/** A program on the application host of {@link DebianHosts}. It stops with the hosts. */
record ClientProcess(String name, Path outputFile, Path errorFile) {
  static ClientProcess start(DebianHosts hosts, Path directory, String name, String command)
      throws IOException {
    var process =
        new ClientProcess(name, directory.resolve(name + ".out"), directory.resolve(name + ".err"));
    hosts.onApplicationHost(
        "%s >'%s' 2>'%s' &"
            .formatted(
                command,
                Files.createFile(process.outputFile),
                Files.createFile(process.errorFile)));
    return process;
  }

  String output() {
    return read(outputFile);
  }

  String errors() {
    return read(errorFile);
  }

  /** Returns when a session first reached that host, from the output of {@link HikariSessions}. */
  Optional<Long> firstSuccess(String mode, int host) {
    String prefix = mode + " 10.77.0." + host + " ";
    return output()
        .lines()
        .filter(line -> line.startsWith(prefix))
        .map(line -> Long.valueOf(line.substring(prefix.length())))
        .findFirst();
  }

  static boolean allReached(List<ClientProcess> clients, int host) {
    return clients.stream()
        .allMatch(client ->
            HikariSessions.MODES.stream()
                .allMatch(mode -> client.firstSuccess(mode, host).isPresent()));
  }

  private static String read(Path file) {
    try {
      return Files.readString(file);
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }
}
