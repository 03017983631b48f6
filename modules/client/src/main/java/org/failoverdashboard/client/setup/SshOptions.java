package org.failoverdashboard.client.setup;

import java.util.ArrayList;
import java.util.List;
import org.failoverdashboard.client.ClientSession;
import picocli.CommandLine.Option;

/** The options of a command that reaches the hosts of a cluster with the user's own SSH access. */
public final class SshOptions {
  @Option(
      names = "--ssh-option",
      paramLabel = "NAME=VALUE",
      description = "An option for your ssh, such as User=admin. Repeatable.")
  List<String> values = new ArrayList<>();

  OperatorSsh connect(ClientSession session) {
    return new OperatorSsh(null, values, session.terminal());
  }
}
