package org.failoverdashboard.bench.campaign;

import java.io.IOException;
import java.io.InputStream;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;

/** Reads what has been appended to a log. The log of a host that is off has nothing new. */
final class LogTail {
  private final Path file;
  private long position;

  LogTail(Path file) {
    this.file = file;
    this.position = file.toFile().length();
  }

  String read() {
    if (file.toFile().length() <= position) {
      return "";
    }
    try (InputStream log = Files.newInputStream(file)) {
      log.skipNBytes(position);
      byte[] appended = log.readAllBytes();
      position += appended.length;
      return new String(appended, StandardCharsets.UTF_8);
    } catch (IOException _) {
      return "";
    }
  }
}
