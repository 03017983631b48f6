package org.failoverdashboard.launcher.kubernetes;

import java.nio.file.Path;
import java.util.List;
import org.failoverdashboard.launcher.CommandContext;
import org.failoverdashboard.launcher.LauncherCommand;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;

@Command(
    name = "services",
    description = "In Kubernetes, maintain a Service that routes to each cluster's primary.")
public final class ServicesCommand implements LauncherCommand {
  @Option(
      names = "--key-file",
      paramLabel = "FILE",
      required = true,
      description = "A file with an API key that can view the clusters. Required.")
  Path keyFile = Path.of("");

  @Override
  public void run(CommandContext commandContext) {
    KubernetesServiceController.run(List.of("--key-file", keyFile.toString()), commandContext);
  }
}
