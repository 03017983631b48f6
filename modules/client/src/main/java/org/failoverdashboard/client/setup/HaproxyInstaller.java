package org.failoverdashboard.client.setup;

import java.util.ArrayList;
import java.util.List;
import org.failoverdashboard.client.ClientException;
import org.failoverdashboard.client.Terminal;

/**
 * Plans the installation of the generated haproxy.cfg and its helpers. Every host validates them
 * before any changes.
 */
public final class HaproxyInstaller {
  private HaproxyInstaller() {}

  public static List<PlanStep> plan(
      List<String> hosts, List<String> sshOptions, Terminal terminal, String configuration) {
    String script =
        new ShellScript()
            .set("CONFIGURATION", configuration.stripTrailing())
            .set("LUA_SCRIPT", ShellScript.resource("failover.lua"))
            .set("RESET_SCRIPT", ShellScript.resource("reset-clients.sh"))
            .render("haproxy.sh");
    List<PlanStep> steps = new ArrayList<>();
    for (String argument : hosts) {
      ServerAddress address = ServerAddress.parse(argument, 0);
      if (address.port() != 0) {
        throw ClientException.usage("--install takes no port. Use --ssh-option Port=N.");
      }
      OperatorSsh ssh = new OperatorSsh(address.user(), sshOptions, terminal);
      List<String> changes =
          ShellScript.messages(ssh.run(address.host(), script, "--dry-run"), "change");
      if (!changes.isEmpty()) {
        steps.add(
            new PlanStep(
                "Configure " + address.host(), changes, () -> ssh.run(address.host(), script, "")));
      }
    }
    return steps;
  }
}
