package org.failoverdashboard.embedded;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/** Identifies the process that listens on a port, for error messages. */
final class PortOwner {
  private static final Pattern PID_PATTERN =
      Pattern.compile("pid=(\\d+)|^p(\\d+)$", Pattern.MULTILINE);

  private PortOwner() {}

  /** Returns an error message that names the port's owner and the setting to change. */
  static String inUseMessage(int port, String variable) {
    return "Port "
        + port
        + " is in use"
        + findPid(port).map(PortOwner::describeProcess).orElse(" by another process")
        + ". Stop that process, or choose another port, for example: "
        + variable
        + "="
        + (port + 1)
        + " ./failover ...";
  }

  private static String describeProcess(long pid) {
    String command =
        ProcessHandle.of(pid).flatMap(process -> process.info().command()).orElse("unknown");
    return " by process " + pid + " (" + command + ")";
  }

  private static Optional<Long> findPid(int port) {
    return pidFromCommand("ss", "-ltnpH", "sport = :" + port)
        .or(() -> pidFromCommand("lsof", "-nP", "-iTCP:" + port, "-sTCP:LISTEN", "-Fp"));
  }

  private static Optional<Long> pidFromCommand(String... command) {
    try {
      Process process = new ProcessBuilder(List.of(command)).redirectErrorStream(true).start();
      String text = new String(process.getInputStream().readAllBytes(), StandardCharsets.UTF_8);
      Matcher pid = PID_PATTERN.matcher(text);
      return pid.find()
          ? Optional.of(Long.parseLong(pid.group(1) == null ? pid.group(2) : pid.group(1)))
          : Optional.empty();
    } catch (IOException e) {
      return Optional.empty();
    }
  }
}
