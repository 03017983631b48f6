package org.failoverdashboard.failover.internal.hosts;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.stream.Stream;

/** A temporary directory that only this user can read, for the key files of one command. */
record PrivateDirectory(Path path) implements AutoCloseable {
  static PrivateDirectory create() throws IOException {
    return new PrivateDirectory(Files.createTempDirectory("failover-ssh"));
  }

  /** The file gets mode 600, which ssh requires of a private key. */
  Path writePrivateFile(String content) throws IOException {
    return Files.writeString(Files.createTempFile(path, "key", ""), content);
  }

  @Override
  public void close() throws IOException {
    try (Stream<Path> files = Files.list(path)) {
      for (Path file : files.toList()) {
        Files.delete(file);
      }
    }
    Files.delete(path);
  }
}
