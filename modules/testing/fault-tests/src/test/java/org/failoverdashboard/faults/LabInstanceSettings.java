package org.failoverdashboard.faults;

import com.fasterxml.jackson.databind.json.JsonMapper;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Path;
import java.util.Map;
import java.util.Optional;
import org.failoverdashboard.common.network.HostPort;
import org.failoverdashboard.regions.api.inventory.Credentials;
import org.jspecify.annotations.Nullable;

/**
 * The connection settings of a test instance.
 *
 * @param nodes addresses by node name
 * @param signIn the credentials for all nodes
 * @param redis empty to run without Redis
 * @param rejoinCommand the command template; may be empty
 * @param hooks the fence command and hook settings
 */
record LabInstanceSettings(
    String name,
    HostPort control,
    Map<String, HostPort> nodes,
    Credentials signIn,
    Optional<String> redis,
    Optional<String> rejoinCommand,
    Map<String, String> hooks) {
  /** The form in a file. Jackson cannot read an {@code Optional} without another module. */
  record Stored(
      String name,
      HostPort control,
      Map<String, HostPort> nodes,
      Credentials signIn,
      @Nullable String redis,
      @Nullable String rejoinCommand,
      Map<String, String> hooks) {}

  LabInstanceSettings(
      String name, HostPort control, Map<String, HostPort> nodes, Credentials user) {
    this(name, control, nodes, user, Optional.empty(), Optional.empty());
  }

  LabInstanceSettings(
      String name,
      HostPort controlAddress,
      Map<String, HostPort> nodeAddresses,
      Credentials credentials,
      Optional<String> redis,
      Optional<String> rejoinCommand) {
    this(name, controlAddress, nodeAddresses, credentials, redis, rejoinCommand, Map.of());
  }

  /** For a process of its own. */
  void write(Path file) {
    Stored stored =
        new Stored(
            name, control, nodes, signIn, redis.orElse(null), rejoinCommand.orElse(null), hooks);
    try {
      new JsonMapper().writeValue(file.toFile(), stored);
    } catch (IOException failure) {
      throw new UncheckedIOException(failure);
    }
  }

  static LabInstanceSettings read(Path file) throws IOException {
    Stored stored = new JsonMapper().readValue(file.toFile(), Stored.class);
    return new LabInstanceSettings(
        stored.name(),
        stored.control(),
        stored.nodes(),
        stored.signIn(),
        Optional.ofNullable(stored.redis()),
        Optional.ofNullable(stored.rejoinCommand()),
        stored.hooks());
  }
}
