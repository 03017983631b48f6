package org.failoverdashboard.launcher.kubernetes;

import java.io.IOException;
import java.net.URI;
import java.nio.file.Path;
import org.failoverdashboard.launcher.CommandContext;
import org.failoverdashboard.launcher.LauncherCommand;
import org.failoverdashboard.launcher.LauncherException;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;

@Command(
    name = "services",
    description = "In Kubernetes, maintain a Service that routes to each cluster's primary.")
public final class ServicesCommand implements LauncherCommand {
  /** The pod's service account credentials (kubernetes.io, "Service Accounts"). */
  private static final Path SERVICE_ACCOUNT_DIRECTORY =
      Path.of("/var/run/secrets/kubernetes.io/serviceaccount");

  @Option(
      names = "--key-file",
      paramLabel = "FILE",
      required = true,
      description = "A file with an API key that can view the clusters. Required.")
  Path keyFile = Path.of("");

  @Override
  public void run(CommandContext commandContext) {
    String host = commandContext.variables().getOrDefault("KUBERNETES_SERVICE_HOST", "");
    if (host.isEmpty()) {
      throw new LauncherException(
          "./failover services must run in a Kubernetes pod. See docs/getting-started/installation.md.");
    }
    String port = commandContext.variables().getOrDefault("KUBERNETES_SERVICE_PORT", "443");
    URI kubernetesUri =
        URI.create("https://" + (host.contains(":") ? "[" + host + "]" : host) + ":" + port);
    try {
      new KubernetesServiceController(
              commandContext.http(), keyFile, kubernetesUri, SERVICE_ACCOUNT_DIRECTORY)
          .runForever(commandContext);
    } catch (IOException e) {
      throw new LauncherException(
          "Cannot read "
              + SERVICE_ACCOUNT_DIRECTORY
              + ". Mount the service account token in the pod.",
          e);
    }
  }
}
