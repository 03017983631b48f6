package org.failoverdashboard.launcher;

import java.net.URI;
import java.nio.file.Path;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.function.BooleanSupplier;
import java.util.stream.Stream;
import org.failoverdashboard.embedded.LibertyServer;
import org.failoverdashboard.regions.api.time.SystemTime;
import org.failoverdashboard.regions.api.time.Time;

/**
 * What a command finds around itself.
 *
 * @param repository the checkout of {@code ./failover}, or the release of {@code bin/failover}
 * @param variables of the process, with all that {@link Settings} adds
 */
public record Environment(
    Path repository, Map<String, String> variables, Time time, Console console) {

  public static Environment ofProcess() {
    return ofProcess(List.of(), false);
  }

  /**
   * @param arguments of which one may name the program's data, and with it what the console saved
   * @param anybodys whether the command is one for people who may not read the program's passwords:
   *     it goes without what is kept from them
   */
  static Environment ofProcess(List<String> arguments, boolean anybodys) {
    Time time = new SystemTime();
    Path repository =
        Path.of(System.getProperty("failover.repository", ".")).toAbsolutePath().normalize();
    Map<String, String> variables = Settings.of(repository, System.getenv(), arguments, anybodys);
    return new Environment(repository, variables, time, new Console(System.out, time));
  }

  /** Refuses values that cannot be right, and says aloud which settings nothing reads. */
  void check() {
    Settings.check(variables);
    Settings.unread(variables).forEach(each -> console.say("WARNING: " + each));
  }

  /** Says where nobody will reach the program, which watches all the same. */
  void warnOfAddresses() {
    Stream.of("http", "https")
        .flatMap(scheme -> LibertyServer.strangeAddress(scheme, variables).stream())
        .forEach(each -> console.say("WARNING: " + each));
  }

  public void pause(Duration duration) {
    try {
      time.sleep(duration);
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
      throw new LauncherException("Interrupted while measuring", e);
    }
  }

  /** Whether it comes about within that time; asked again and again, with a pause between. */
  public boolean await(Duration atMost, Duration pause, BooleanSupplier happened) {
    long limit = time.nanoTime() + atMost.toNanos();
    while (!happened.getAsBoolean()) {
      if (time.nanoTime() - limit > 0) {
        return false;
      }
      pause(pause);
    }
    return true;
  }

  int httpPort() {
    return port("FAILOVER_HTTP_PORT", 9080);
  }

  int httpsPort() {
    return port("FAILOVER_HTTPS_PORT", 9443);
  }

  /** Where the program answers in the clear. */
  public URI http() {
    return LibertyServer.uri("http", variables, httpPort());
  }

  URI https() {
    return LibertyServer.uri("https", variables, httpsPort());
  }

  /** The variables that configure the program, which reads the administrator's directory too. */
  Map<String, String> ofProgram() {
    Map<String, String> all = new HashMap<>(variables);
    all.keySet().removeIf(name -> !name.startsWith("FAILOVER_") && !name.startsWith("OTEL_"));
    // As in a file: what is empty is not set.
    all.values().removeIf(String::isBlank);
    all.putIfAbsent("FAILOVER_CONF", repository.resolve("conf").toString());
    // For its log: whoever looks there may not see this terminal.
    all.put("FAILOVER_UNREAD_SETTINGS", String.join("\n", Settings.unread(variables)));
    return all;
  }

  private int port(String variable, int otherwise) {
    String given = variables.getOrDefault(variable, "").strip();
    String value = given.isEmpty() ? Integer.toString(otherwise) : given;
    try {
      int port = Integer.parseInt(value);
      if (port > 0 && port < 65_536) {
        return port;
      }
    } catch (NumberFormatException notANumber) {
      // the sentence below says it
    }
    throw new LauncherException(variable + " is not a port between 1 and 65535: " + value);
  }
}
