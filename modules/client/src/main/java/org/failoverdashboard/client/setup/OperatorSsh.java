package org.failoverdashboard.client.setup;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.io.Console;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.Future;
import java.util.concurrent.FutureTask;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.failoverdashboard.client.ClientException;
import org.failoverdashboard.client.ExitStatus;
import org.failoverdashboard.client.Terminal;
import org.failoverdashboard.common.network.HostPort;
import org.jspecify.annotations.Nullable;

/**
 * Runs scripts as root with the operator's own ssh, its configuration and sudo. Secrets travel only
 * on standard input and output.
 */
final class OperatorSsh {
  private static final Duration COMMAND_TIMEOUT = Duration.ofMinutes(3);
  private static final int SSH_ERROR_EXIT_CODE = 255;
  private static final int MAX_OUTPUT_BYTES = 4_000_000;
  private static final Pattern SUDO_ERROR_PATTERN =
      Pattern.compile("(?m)^(sudo(-rs)?:|env: .?sudo|Sorry, user|\\S+ is not in the sudoers)");

  /** The connection failed or broke. */
  static final class UnreachableException extends ClientException {
    private static final long serialVersionUID = 1L;

    UnreachableException(String message) {
      super(ExitStatus.FAILED, message);
    }
  }

  private record Exit(int code, String output, String errors) {}

  private final List<String> command = new ArrayList<>(List.of("ssh", "-T"));
  private final Terminal terminal;
  private final Map<String, String> aliasesByHost = new HashMap<>();
  private final Map<String, String> sudoPasswords = new HashMap<>();
  private final Map<String, String> hostsByAlias = new HashMap<>();
  private @Nullable String firstSudoPassword;
  private @Nullable Boolean reusesSudoPassword;

  OperatorSsh(@Nullable String user, List<String> options, Terminal terminal) {
    this.terminal = terminal;
    if (user != null) {
      command.add("-l" + user);
    }
    options.forEach(option -> command.add("-o" + option));
    command.addAll(List.of("-oConnectTimeout=10", "-oServerAliveInterval=10"));
  }

  /** Returns the real name of a host, which may be an alias in the SSH configuration. */
  String resolveAlias(String alias) {
    String host = readSshSetting(alias, "hostname");
    aliasesByHost.put(host, alias);
    return host;
  }

  int port(String host) {
    return Integer.parseInt(readSshSetting(destination(host), "port"));
  }

  /** Uses the host's only alias if a direct login fails. With several, the operator must choose. */
  private String destination(String host) {
    return aliasesByHost.computeIfAbsent(
        host,
        _ -> {
          List<String> aliases =
              SshAliases.read(execute(host, "", "-v", "-G", "--", host).errors());
          if (aliases.isEmpty()
              || aliases.contains(host)
              || execute(host, "", "-oBatchMode=yes", "--", host, "true").code() == 0) {
            return host;
          }
          List<String> matches = aliases.stream().filter(alias -> leadsTo(alias, host)).toList();
          return matches.size() == 1 ? matches.getFirst() : host;
        });
  }

  private boolean leadsTo(String alias, String host) {
    String target = hostsByAlias.computeIfAbsent(alias, _ -> readSshSetting(alias, "hostname"));
    return target.equals(host)
        || !Collections.disjoint(ServerAddress.resolve(target), ServerAddress.resolve(host));
  }

  private String readSshSetting(String host, String keyword) {
    Exit exit = execute(host, "", "-G", "--", host);
    return exit.output()
        .lines()
        .filter(line -> line.startsWith(keyword + " "))
        .map(line -> line.substring(keyword.length() + 1))
        .findFirst()
        .orElseThrow(() -> ClientException.usage("ssh rejects its options: " + exit.errors()));
  }

  /** Returns the script's standard output. */
  String run(String host, String script, String argument) {
    Exit exit = runAsRoot(host, script, argument, sudoPasswords.get(host));
    if (exit.code() == 0) {
      return exit.output();
    }
    if (!sudoPasswords.containsKey(host)
        && needsSudoPassword(exit.errors())
        && askSudoPassword(host)) {
      return run(host, script, argument);
    }
    String advice =
        SUDO_ERROR_PATTERN.matcher(exit.errors()).find()
            ? "\nYour SSH user needs sudo there. Without a terminal, sudo must not ask for a password."
            : "";
    if (exit.code() == SSH_ERROR_EXIT_CODE) {
      throw new UnreachableException(
          "Cannot reach %1$s over SSH: %2$s\nCheck that 'ssh %1$s' works for you, or that exactly one alias has that HostName."
              .formatted(host, exit.errors()));
    }
    String cause =
        exit.errors().isEmpty() ? "ssh ended with exit code " + exit.code() + "." : exit.errors();
    throw ClientException.failed("The script failed on " + host + ": " + cause + advice);
  }

  /** Runs an action of a program for the server at that address. */
  HostReport run(HostPort address, ShellScript script, String program, String action) {
    return new HostReport(
        run(address.host(), script.set("PORT", address.port()).render(program), action));
  }

  /** Recognizes the messages of sudo and sudo-rs, but not a script that quotes them. */
  static boolean needsSudoPassword(String errors) {
    return errors
        .lines()
        .anyMatch(line ->
            line.matches("sudo(-rs)?: (a password|interactive authentication) is required.*"));
  }

  private Exit runAsRoot(String host, String script, String argument, @Nullable String password) {
    String sudoCommand = password == null ? "sudo -n" : "sudo -k -S -p \"\"";
    String remoteCommand =
        "sh -c '[ $(id -u) = 0 ] || exec env LC_ALL=C %1$s bash -s -- %2$s; exec bash -s -- %2$s'"
            .formatted(sudoCommand, argument);
    return execute(
        host,
        password == null ? script : password + "\n" + script,
        "-oBatchMode=" + (terminal.interactive() ? "no" : "yes"),
        "--",
        destination(host),
        remoteCommand);
  }

  private boolean askSudoPassword(String host) {
    Console console = System.console();
    if (!terminal.interactive() || console == null) {
      return false;
    }
    if (firstSudoPassword != null) {
      if (reusesSudoPassword == null) {
        reusesSudoPassword = terminal.confirm("Use the same sudo password on the other hosts?");
      }
      if (reusesSudoPassword && trySudoPassword(host, firstSudoPassword)) {
        return true;
      }
    }
    char[] typed = console.readPassword("Your sudo password on %s: ", host);
    if (typed == null) {
      return false;
    }
    String password = new String(typed);
    if (!trySudoPassword(host, password)) {
      throw ClientException.failed(
          "sudo refused your password or your user on "
              + host
              + ". Check that 'sudo bash' works there.");
    }
    firstSudoPassword = Objects.requireNonNullElse(firstSudoPassword, password);
    return true;
  }

  /**
   * Sends no script, because sudo would try its lines as further passwords, and might lock the
   * account.
   */
  private boolean trySudoPassword(String host, String password) {
    boolean accepted = runAsRoot(host, "", "", password).code() == 0;
    if (accepted) {
      sudoPasswords.put(host, password);
    }
    return accepted;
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
