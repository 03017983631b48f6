package org.failoverdashboard.launcher;

import java.nio.file.Path;
import java.util.HashMap;
import java.util.Map;
import org.failoverdashboard.embedded.LibertyServer;
import org.failoverdashboard.embedded.LibertySettings;
import org.failoverdashboard.embedded.Platform;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;

/**
 * Implements {@code ./failover serve}, which replaces this process with the dashboard server, for
 * containers and services. The control database and Redis are external and may be unavailable at
 * startup.
 */
@Command(
    name = "serve",
    description = "Run with an external control database and Redis, as in a container.")
final class ServeCommand implements LauncherCommand {

  @Mixin DataOption dataOption = new DataOption();

  @Override
  public void run(CommandContext commandContext) {
    commandContext.validateSettings();
    Map<String, String> serverVariables = commandContext.serverVariables();
    // The defaults of "start" cannot be shared between instances.
    require(serverVariables, "FAILOVER_DB_HOST", "the host of the control database");
    require(
        serverVariables,
        "FAILOVER_REDIS_URL",
        "the Redis URL, such as redis://:password@redis:6379");
    require(
        serverVariables,
        "FAILOVER_SECRET_KEY",
        "the key that all instances share. Generate one with: openssl rand -base64 32");
    Path dataDirectory = dataOption.resolve(commandContext);
    StateDirectory.lock(
        dataDirectory,
        "Failover Dashboard",
        () ->
            LibertyServer.checkPorts(
                serverVariables, commandContext.httpPort(), commandContext.httpsPort()));
    commandContext.warnAboutListenAddresses();
    Map<String, String> variables = new HashMap<>();
    variables.put("FAILOVER_INSTANCE", Platform.hostName());
    variables.put("FAILOVER_HISTORY_JOURNAL", dataDirectory.resolve("journal").toString());
    variables.putAll(serverVariables);
    LibertySettings settings =
        LibertySettings.ofBuild(
                commandContext.repository(),
                dataDirectory.resolve("liberty"),
                commandContext.httpPort(),
                commandContext.httpsPort())
            .with(variables);
    new LibertyServer(settings, commandContext.time()).replaceThisProcess();
  }

  private static void require(Map<String, String> settings, String name, String description) {
    if (settings.getOrDefault(name, "").isBlank()) {
      throw new LauncherException("Set " + name + " to " + description + ".");
    }
  }
}
