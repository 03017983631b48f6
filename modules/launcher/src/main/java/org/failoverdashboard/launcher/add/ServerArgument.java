package org.failoverdashboard.launcher.add;

import com.fasterxml.jackson.databind.JsonNode;
import org.failoverdashboard.launcher.LauncherException;

/** The host and port of a PostgreSQL server, as given on the command line. */
record ServerArgument(String host, int port) {
  private static final int DEFAULT_PORT = 5432;

  static ServerArgument parse(String text) {
    int colonIndex = text.lastIndexOf(':');
    String portText = text.substring(colonIndex + 1);
    if (colonIndex == 0 || (colonIndex > 0 && !portText.matches("[0-9]{1,5}"))) {
      throw new LauncherException(
          text + " is not a valid address. Use HOST or HOST:PORT, such as db1.example.com:5432");
    }
    return colonIndex < 0
        ? new ServerArgument(text, DEFAULT_PORT)
        : new ServerArgument(text.substring(0, colonIndex), Integer.parseInt(portText));
  }

  /** Returns the address of an inventory node. */
  static ServerArgument fromNode(JsonNode node) {
    return new ServerArgument(node.path("host").asText(), node.path("port").asInt(DEFAULT_PORT));
  }

  /** Whether an inventory node has this address. */
  boolean matches(JsonNode node) {
    ServerArgument nodeServer = fromNode(node);
    return nodeServer.host.equalsIgnoreCase(host) && nodeServer.port == port;
  }

  @Override
  public String toString() {
    return port == DEFAULT_PORT ? host : host + ":" + port;
  }
}
