package org.failoverdashboard.group.database;

import java.io.BufferedReader;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.regex.MatchResult;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.failoverdashboard.group.domain.GroupException;

/**
 * The distribution's PostgreSQL, which gets security updates and has the tools for rebuilding a
 * standby.
 *
 * @param home contains bin
 */
public record InstalledPostgres(Path home, int version) {
  private static final int OLDEST_VERSION = 15;
  private static final int NEWEST_VERSION = 30;
  private static final List<String> PROGRAMS =
      List.of("postgres", "initdb", "pg_basebackup", "pg_rewind");
  private static final Pattern VERSION = Pattern.compile("\\(PostgreSQL\\) ((\\d+).*)");

  /**
   * @param configured the only place to look, or empty for the usual places of packages
   */
  public static InstalledPostgres newest(String configured) {
    return find(configured).stream()
        .filter(it -> it.version >= OLDEST_VERSION)
        .findFirst()
        .orElseThrow(() ->
            missing(
                "A group needs PostgreSQL %d or later".formatted(OLDEST_VERSION),
                "postgresql (Debian) or postgresql-server (RHEL)",
                configured));
  }

  public static InstalledPostgres ofVersion(int version, String configured) {
    return find(configured).stream()
        .filter(it -> it.version == version)
        .findFirst()
        .orElseThrow(() ->
            missing(
                "The group uses PostgreSQL " + version,
                "postgresql-%1$d (Debian) or postgresql%1$d-server (RHEL)".formatted(version),
                configured));
  }

  private static GroupException missing(String requirement, String packages, String configured) {
    String found =
        find(configured).stream()
            .map(it -> Integer.toString(it.version))
            .collect(Collectors.joining(", "));
    return new GroupException(
        "%s, but %s has %s. Nothing was changed. Install the package %s, or set FAILOVER_GROUP_POSTGRES to a directory whose bin contains %s."
            .formatted(
                requirement,
                configured.isEmpty() ? "this host" : configured,
                found.isEmpty() ? "no complete installation" : "only " + found,
                packages,
                String.join(", ", PROGRAMS)));
  }

  private static List<InstalledPostgres> find(String configured) {
    Stream<String> packaged =
        IntStream.rangeClosed(10, NEWEST_VERSION)
            .boxed()
            .flatMap(it -> Stream.of("/usr/lib/postgresql/" + it, "/usr/pgsql-" + it));
    return (configured.isEmpty()
            ? Stream.concat(packaged, Stream.of("/usr"))
            : Stream.of(configured))
        .map(Path::of)
        .flatMap(home ->
            inspect(home)
                .map(it ->
                    new InstalledPostgres(home.toAbsolutePath(), Integer.parseInt(it.group(2))))
                .stream())
        .sorted(Comparator.comparingInt(InstalledPostgres::version).reversed())
        .toList();
  }

  /**
   * Returns what is installed now, in the form of server_version; empty if it cannot run this major
   * version.
   */
  Optional<String> release() {
    try {
      return inspect(home)
          .filter(it -> Integer.parseInt(it.group(2)) == version)
          .map(it -> it.group(1));
    } catch (UncheckedIOException _) {
      return Optional.empty();
    }
  }

  private static Optional<MatchResult> inspect(Path home) {
    if (!PROGRAMS.stream().allMatch(it -> Files.isExecutable(home.resolve("bin").resolve(it)))) {
      return Optional.empty();
    }
    try (BufferedReader output =
        new ProcessBuilder(home.resolve("bin/postgres").toString(), "--version")
            .start()
            .inputReader()) {
      return VERSION.matcher(output.readAllAsString()).results().findFirst();
    } catch (IOException e) {
      throw new UncheckedIOException("Cannot run PostgreSQL in " + home, e);
    }
  }
}
