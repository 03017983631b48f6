package org.failoverdashboard.launcher;

import java.net.URI;
import java.nio.file.Path;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.function.BooleanSupplier;
import java.util.stream.Stream;
import org.failoverdashboard.common.settings.Setting;
import org.failoverdashboard.common.time.SystemTime;
import org.failoverdashboard.common.time.Time;
import org.failoverdashboard.embedded.ControlDatabaseHandle;
import org.failoverdashboard.embedded.DashboardServerSettings;
import org.failoverdashboard.embedded.InstallationSecrets;
import org.failoverdashboard.embedded.LibertyServer;
import org.failoverdashboard.group.GroupClient;
import org.failoverdashboard.group.GroupFiles;
import org.failoverdashboard.group.GroupMember;
import org.jspecify.annotations.Nullable;

/**
 * The context of a command: installation directory, settings, clock and console.
 *
 * @param repository the source checkout or the unpacked release
 * @param variables the environment variables, merged with the other {@link SettingsLoader} sources
 */
public record CommandContext(
    Path repository, Map<String, String> variables, Time time, CliConsole console) {

  public static CommandContext ofProcess() {
    return ofProcess(null, false);
  }

  /**
   * @param data overrides the data directory, which holds the settings saved in Admin Center
   * @param unprivileged whether the command may skip settings files that this user cannot read
   */
  static CommandContext ofProcess(@Nullable Path data, boolean unprivileged) {
    List<String> arguments = data == null ? List.of() : List.of("--data", data.toString());
    Time time = new SystemTime();
    Path repositoryRoot =
        Path.of(System.getProperty("failover.repository", ".")).toAbsolutePath().normalize();
    Map<String, String> settings =
        SettingsLoader.load(repositoryRoot, System.getenv(), arguments, unprivileged);
    return new CommandContext(repositoryRoot, settings, time, new CliConsole(System.out, time));
  }

  /** Rejects invalid settings and warns about ignored ones. */
  public void validateSettings() {
    SettingsLoader.validate(variables);
    SettingsLoader.ignoredSettingWarnings(variables)
        .forEach(warning -> console.print("WARNING: " + warning));
  }

  /** Warns about unusable listen addresses. Monitoring runs regardless. */
  void warnAboutListenAddresses() {
    Stream.of("http", "https")
        .flatMap(scheme -> LibertyServer.nonLocalAddressWarning(scheme, variables).stream())
        .forEach(warning -> console.print("WARNING: " + warning));
  }

  public void pause(Duration duration) {
    try {
      time.sleep(duration);
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
      throw new LauncherException("Interrupted while waiting", e);
    }
  }

  /** Polls a condition and returns whether it became true before the timeout. */
  public boolean await(Duration timeout, Duration pollInterval, BooleanSupplier condition) {
    long deadlineNanos = time.nanoTime() + timeout.toNanos();
    while (!condition.getAsBoolean()) {
      if (time.nanoTime() - deadlineNanos > 0) {
        return false;
      }
      pause(pollInterval);
    }
    return true;
  }

  /** Connects to the control database of a data directory. */
  public ControlDatabaseHandle openControlDatabase(Path data) {
    DashboardServerSettings settings = StartCommand.settings(data, this);
    GroupFiles group = GroupFiles.in(data);
    if (group.exists() && settings.usesEmbeddedDatabase()) {
      settings =
          settings.with(
              GroupMember.databaseVariables(
                  new GroupClient(group).databasePort(), InstallationSecrets.in(data)));
    }
    return ControlDatabaseHandle.open(settings, time);
  }

  int httpPort() {
    return parsePort(Setting.HTTP_PORT);
  }

  int httpsPort() {
    return parsePort(Setting.HTTPS_PORT);
  }

  /** Returns the plain HTTP address of the dashboard. */
  public URI http() {
    return LibertyServer.uri("http", variables, httpPort());
  }

  URI httpsUri() {
    return LibertyServer.uri("https", variables, httpsPort());
  }

  /** Returns the environment variables to pass to the dashboard process. */
  Map<String, String> serverVariables() {
    Map<String, String> environment = new HashMap<>(variables);
    environment
        .keySet()
        .removeIf(name -> !name.startsWith("FAILOVER_") && !name.startsWith("OTEL_"));
    // As in the configuration file, an empty value means unset.
    environment.values().removeIf(String::isBlank);
    environment.putIfAbsent("FAILOVER_CONF", repository.resolve("conf").toString());
    // Repeats the warnings in the server log.
    environment.put(
        "FAILOVER_UNREAD_SETTINGS",
        String.join("\n", SettingsLoader.ignoredSettingWarnings(variables)));
    return environment;
  }

  private int parsePort(Setting setting) {
    try {
      setting.check(setting.read(Integer.class, variables).toString());
      return setting.read(Integer.class, variables);
    } catch (IllegalArgumentException e) {
      throw new LauncherException(String.valueOf(e.getMessage()), e);
    }
  }
}
