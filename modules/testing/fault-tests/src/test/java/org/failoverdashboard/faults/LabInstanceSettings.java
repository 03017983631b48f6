package org.failoverdashboard.faults;

import java.io.IOException;
import java.io.StringReader;
import java.io.StringWriter;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Map;
import java.util.Optional;
import java.util.Properties;
import java.util.TreeMap;
import org.failoverdashboard.common.network.HostPort;
import org.failoverdashboard.regions.api.inventory.Credentials;

/**
 * The connection settings of a test instance.
 *
 * @param nodes addresses by node name
 * @param signIn the credentials for all nodes
 * @param redis empty to run without Redis
 * @param rejoinCommand the command template; may be empty
 * @param hooks the fence command and hook settings; for in-process instances only
 */
record LabInstanceSettings(
    String name,
    HostPort control,
    Map<String, HostPort> nodes,
    Credentials signIn,
    Optional<String> redis,
    Optional<String> rejoinCommand,
    Map<String, String> hooks) {
  private static final String NODE_PREFIX = "node.";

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
    Properties properties = new Properties();
    properties.setProperty("name", name);
    properties.setProperty("control", control.toString());
    nodes.forEach(
        (node, address) -> properties.setProperty(NODE_PREFIX + node, address.toString()));
    properties.setProperty("user", signIn.user());
    properties.setProperty("password", signIn.password());
    properties.setProperty("database", signIn.database());
    redis.ifPresent(url -> properties.setProperty("redis", url));
    rejoinCommand.ifPresent(template -> properties.setProperty("rejoin", template));
    StringWriter text = new StringWriter();
    try {
      properties.store(text, null);
      Files.writeString(file, text.toString());
    } catch (IOException failure) {
      throw new UncheckedIOException(failure);
    }
  }

  static LabInstanceSettings read(Path file) throws IOException {
    Properties properties = new Properties();
    properties.load(new StringReader(Files.readString(file)));
    Map<String, HostPort> nodeAddresses = new TreeMap<>();
    for (String key : properties.stringPropertyNames()) {
      if (key.startsWith(NODE_PREFIX)) {
        nodeAddresses.put(
            key.substring(NODE_PREFIX.length()), parseAddress(properties.getProperty(key)));
      }
    }
    return new LabInstanceSettings(
        properties.getProperty("name"),
        parseAddress(properties.getProperty("control")),
        nodeAddresses,
        new Credentials(
            properties.getProperty("user"),
            properties.getProperty("password"),
            properties.getProperty("database")),
        Optional.ofNullable(properties.getProperty("redis")),
        Optional.ofNullable(properties.getProperty("rejoin")));
  }

  private static HostPort parseAddress(String text) {
    int colon = text.lastIndexOf(':');
    return new HostPort(text.substring(0, colon), Integer.parseInt(text.substring(colon + 1)));
  }
}
