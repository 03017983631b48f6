package org.failoverdashboard.client.setup;

import org.failoverdashboard.client.OnOff;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** The command line of {@code failover release}. */
public final class ReleaseOptions {
  @Parameters(
      index = "0",
      arity = "0..1",
      paramLabel = "CLUSTER",
      description = "The cluster's name.")
  @Nullable String cluster;

  @Parameters(
      index = "1",
      arity = "0..1",
      paramLabel = "NODE",
      description = "Retire only this standby.")
  @Nullable String node;

  @Option(
      names = "--host",
      paramLabel = "HOST[:PORT]",
      description = "Instead of CLUSTER: a server that is no longer in the inventory.")
  @Nullable String host;

  @Mixin SshOptions ssh = new SshOptions();

  @Option(
      names = "--to-patroni",
      paramLabel = "on|off",
      description = "After a takeover: hand the cluster back to Patroni. Default: on.")
  OnOff toPatroni = OnOff.ON;

  @Mixin RoutingOptions routing = new RoutingOptions();
}
