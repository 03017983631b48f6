package org.failoverdashboard.client.setup;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/** Reads the host aliases from the operator's SSH configuration. */
final class SshAliases {
  private static final String FILE_PREFIX = "debug1: Reading configuration data ";
  private static final Pattern HOST_LINE_PATTERN =
      Pattern.compile("(?im)^[ \\t]*Host[ \\t=]+([^#\\n]*)");

  private SshAliases() {}

  /**
   * @param debugOutput of {@code ssh -v -G}, which names every file, including those of Include
   */
  static List<String> read(String debugOutput) {
    return debugOutput
        .lines()
        .filter(line -> line.startsWith(FILE_PREFIX))
        .flatMap(line -> parse(readFile(line.substring(FILE_PREFIX.length()))).stream())
        .distinct()
        .toList();
  }

  /** Leaves out patterns, which ssh applies by itself. */
  static List<String> parse(String configuration) {
    return HOST_LINE_PATTERN
        .matcher(configuration)
        .results()
        .flatMap(line -> Stream.of(line.group(1).split("[\\s\"]+", -1)))
        .filter(name -> name.matches("\\w[\\w.-]*"))
        .toList();
  }

  private static String readFile(String file) {
    try {
      return Files.readString(Path.of(file), StandardCharsets.ISO_8859_1);
    } catch (IOException e) {
      return ""; // The login without an alias reports the failure.
    }
  }
}
