package org.failoverdashboard.lab.control;

import java.io.IOException;
import java.io.StringReader;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Properties;
import org.failoverdashboard.embedded.FileOperations;
import org.failoverdashboard.lab.LabException;

/**
 * Stores the port and token of the lab's control API in {@code lab-control.properties}, readable
 * only by its owner.
 */
public record LabControlFile(int port, String token) {
  private static final String FILE_NAME = "lab-control.properties";

  public static Path in(Path directory) {
    return directory.toAbsolutePath().resolve(FILE_NAME);
  }

  void write(Path directory) throws IOException {
    FileOperations.writeDurably(in(directory), "port=%d%ntoken=%s%n".formatted(port, token));
  }

  static LabControlFile read(Path directory) throws IOException {
    Path controlFile = directory.resolve(FILE_NAME);
    if (!Files.exists(controlFile)) {
      throw new LabException(
          "No lab is running here (there is no " + controlFile + "): start ./failover demo.");
    }
    Properties properties = new Properties();
    properties.load(new StringReader(Files.readString(controlFile)));
    return new LabControlFile(
        Integer.parseInt(properties.getProperty("port")), properties.getProperty("token"));
  }

  static void delete(Path directory) throws IOException {
    Files.deleteIfExists(directory.resolve(FILE_NAME));
  }

  @Override
  public String toString() {
    return "LabControlFile[port=" + port + "]";
  }
}
