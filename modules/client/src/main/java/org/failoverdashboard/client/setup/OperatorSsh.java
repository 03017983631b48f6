package org.failoverdashboard.client.setup;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.io.Console;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.Future;
import java.util.concurrent.FutureTask;
import java.util.stream.Stream;
import org.failoverdashboard.client.ClientException;
import org.jspecify.annotations.Nullable;

/**
 * Runs scripts as root with the operator's own ssh, its configuration and sudo. Secrets travel only
 * on standard input and output.
 */
final class OperatorSsh {
  private static final Duration COMMAND_TIMEOUT = Duration.ofMinutes(3);
  private static final int SSH_ERROR_EXIT_CODE = 255;
  private static final int MAX_OUTPUT_BYTES = 4_000_000;

  private record Exit(int code, String output, String errors) {}

  private final List<String> command = new ArrayList<>(List.of("ssh", "-T"));
  private final boolean interactive;
  private final Map<String, String> aliasesByHost = new HashMap<>();
  private final Map<String, String> sudoPasswords = new HashMap<>();

  OperatorSsh(@Nullable String user, List<String> options, boolean interactive) {
    this.interactive = interactive;
    if (user != null) {
      command.add("-l" + user);
    }
    options.forEach(option -> command.add("-o" + option));
    command.addAll(
        List.of(
            "-oConnectTimeout=10",
            "-oServerAliveInterval=10",
            "-oBatchMode=" + (interactive ? "no" : "yes")));
  }

  /** Returns the real name of a host, which may be an alias in the SSH configuration. */
  String resolveAlias(String alias) {
    String host = readSshSetting(alias, "hostname");
    aliasesByHost.put(host, alias);
    return host;
  }

  int port(String host) {
    return Integer.parseInt(readSshSetting(host, "port"));
  }

  private String readSshSetting(String host, String keyword) {
    Exit exit = execute(host, "", "-G", "--", aliasesByHost.getOrDefault(host, host));
    return exit.output()
        .lines()
        .filter(line -> line.startsWith(keyword + " "))
        .map(line -> line.substring(keyword.length() + 1))
        .findFirst()
        .orElseThrow(() -> ClientException.usage("ssh rejects its options: " + exit.errors()));
  }

  /** Returns the script's standard output. */
  String run(String host, String script, String argument) {
    String password = sudoPasswords.get(host);
    String sudoCommand = password == null ? "sudo -n" : "sudo -k -S -p \"\"";
    String remoteCommand =
        "sh -c '[ $(id -u) = 0 ] || exec env LC_ALL=C %1$s bash -s -- %2$s; exec bash -s -- %2$s'"
            .formatted(sudoCommand, argument);
    Exit exit =
        execute(
            host,
            password == null ? script : password + "\n" + script,
            "--",
            aliasesByHost.getOrDefault(host, host),
            remoteCommand);
    if (exit.code() == 0) {
      return exit.output();
    }
    if (password == null
        && exit.errors().contains("sudo: a password is required")
        && askSudoPassword(host)) {
      return run(host, script, argument);
    }
    String advice =
        exit.errors().contains("sudo")
            ? "\nYour SSH user needs sudo there. Without a terminal, sudo must not ask for a password."
            : "";
    throw ClientException.failed(
        exit.code() == SSH_ERROR_EXIT_CODE
            ? "Cannot reach %1$s over SSH: %2$s\nCheck that 'ssh %1$s' works for you."
                .formatted(host, exit.errors())
            : "Setup failed on " + host + ": " + exit.errors() + advice);
  }

  private boolean askSudoPassword(String host) {
    Console console = System.console();
    char[] password =
        interactive && console != null
            ? console.readPassword("Your sudo password on %s: ", host)
            : null;
    if (password != null) {
      sudoPasswords.put(host, new String(password));
    }
    return password != null;
  }

  private Exit execute(String host, String input, String... arguments) {
    try {
      Process process =
          new ProcessBuilder(Stream.concat(command.stream(), Stream.of(arguments)).toList())
              .start();
      try {
        Future<String> stdout = readAsync(process.getInputStream());
        Future<String> stderr = readAsync(process.getErrorStream());
        Thread.ofPlatform().daemon().start(() -> sendInput(process, input));
        if (!process.waitFor(COMMAND_TIMEOUT)) {
          throw ClientException.failed(
              host + " did not finish within 3 minutes. Check its load and its disks.");
        }
        return new Exit(process.exitValue(), stdout.get(), stderr.get().replace("\r", "").strip());
      } finally {
        process.destroy();
      }
    } catch (IOException | ExecutionException e) {
      throw ClientException.failed(
          "Cannot run ssh: " + e.getMessage() + ". Install the OpenSSH client.", e);
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
      throw ClientException.failed("Interrupted while waiting for " + host + ".", e);
    }
  }

  private static Future<String> readAsync(InputStream stream) {
    FutureTask<String> task =
        new FutureTask<>(() -> new String(stream.readNBytes(MAX_OUTPUT_BYTES), UTF_8));
    Thread.ofPlatform().daemon().start(task);
    return task;
  }

  private static void sendInput(Process process, String input) {
    try (OutputStream stream = process.getOutputStream()) {
      stream.write(input.getBytes(UTF_8));
    } catch (IOException e) {
      // The exit code and the error output of ssh give the cause.
    }
  }
}
