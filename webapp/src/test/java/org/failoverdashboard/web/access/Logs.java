package org.failoverdashboard.web.access;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/** The logs and the journal of an instance. */
record Logs(Path directory) {
  private static final List<String> LOG_DIRECTORIES = List.of("/logs/", "/journal/", "/ffdc/");

  /** An access token (a JWT with its signature), or a key of a program. */
  private static final Pattern TOKEN_PATTERN =
      Pattern.compile("eyJ[\\w-]{20,}\\.eyJ[\\w-]{20,}\\.[\\w-]{40,}|fdk_[\\w-]{8}\\.[\\w-]{43}");

  /** Which secrets stand where; named, not shown. */
  List<String> findSecrets(Map<String, String> secrets) {
    return files().stream().flatMap(file -> findSecretsIn(file, secrets)).toList();
  }

  /** Returns the files that contain anything that looks like an access token or an API key. */
  List<Path> findFilesWithTokens() {
    return files().stream().filter(file -> TOKEN_PATTERN.matcher(readText(file)).find()).toList();
  }

  List<Path> files() {
    try (Stream<Path> paths = Files.walk(directory)) {
      return paths.filter(Files::isRegularFile).filter(Logs::isLogFile).toList();
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  private static boolean isLogFile(Path file) {
    String path = file.toString();
    return path.endsWith(".log") || LOG_DIRECTORIES.stream().anyMatch(path::contains);
  }

  private static Stream<String> findSecretsIn(Path file, Map<String, String> secrets) {
    String text = readText(file);
    return secrets.entrySet().stream()
        .filter(secret -> text.contains(secret.getValue()))
        .map(secret -> secret.getKey() + " in " + file);
  }

  /** Nothing where the file is gone by now. */
  private static String readText(Path file) {
    try {
      return new String(Files.readAllBytes(file), StandardCharsets.ISO_8859_1);
    } catch (IOException deleted) {
      return "";
    }
  }
}
