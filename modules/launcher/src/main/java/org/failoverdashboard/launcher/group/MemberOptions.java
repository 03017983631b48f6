package org.failoverdashboard.launcher.group;

import java.net.InetSocketAddress;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.function.Supplier;
import org.failoverdashboard.common.network.HostPort;
import org.failoverdashboard.common.settings.Setting;
import org.failoverdashboard.common.time.Time;
import org.failoverdashboard.embedded.ControlDatabaseHosts;
import org.failoverdashboard.embedded.DashboardServerSettings;
import org.failoverdashboard.embedded.Platform;
import org.failoverdashboard.group.Enrollment;
import org.failoverdashboard.launcher.LauncherException;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Option;

/** The options that describe a new member. */
final class MemberOptions {
  private static final int DEFAULT_PORT = 9470;

  @Option(
      names = "--region",
      paramLabel = "CODE",
      description = "This host's region. Default: FAILOVER_INSTANCE_REGION.")
  @Nullable String region;

  @Option(
      names = "--address",
      paramLabel = "HOST[:PORT]",
      description =
          "Where the other members reach this host. The port, 9470 by default, and the next one must be open. For join, the default is the address that leads to the group.")
  @Nullable String address;

  @Option(
      names = "--name",
      paramLabel = "NAME",
      description = "The member's name. Default: FAILOVER_INSTANCE, or the host name.")
  @Nullable String name;

  Enrollment enrollment(
      DashboardServerSettings settings, Supplier<String> defaultAddress, Time time) {
    Map<String, String> variables = settings.environment();
    String text = Objects.requireNonNullElseGet(address, defaultAddress);
    HostPort parsed =
        ControlDatabaseHosts.parse(text, DEFAULT_PORT)
            .map(ControlDatabaseHosts::servers)
            .filter(it -> it.size() == 1)
            .map(List::getFirst)
            .filter(MemberOptions::isHost)
            .orElseThrow(() ->
                new LauncherException(
                    "--address must be this host's address or resolvable name, with an optional port, but is \"%s\"."
                        .formatted(text)));
    String configuredName = name == null ? variables.get(Setting.INSTANCE.variable()) : name;
    return new Enrollment(
        settings.directory(),
        Objects.requireNonNullElseGet(configuredName, Platform::hostName),
        Objects.requireNonNullElse(
            region, variables.getOrDefault(Setting.INSTANCE_REGION.variable(), "")),
        parsed,
        time);
  }

  private static boolean isHost(HostPort address) {
    InetSocketAddress resolved = new InetSocketAddress(address.host(), address.port());
    return !resolved.isUnresolved() && !resolved.getAddress().isAnyLocalAddress();
  }
}
