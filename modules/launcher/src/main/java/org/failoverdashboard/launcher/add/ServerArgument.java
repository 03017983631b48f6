package org.failoverdashboard.launcher.add;

import com.fasterxml.jackson.databind.JsonNode;
import org.failoverdashboard.launcher.LauncherException;

/** The host and port of a PostgreSQL server, as given on the command line. */
record ServerArgument(String host, int port) {
  private static final int POSTGRESQL = 5432;

  static ServerArgument of(String text) {
    int colon = text.lastIndexOf(':');
    String port = text.substring(colon + 1);
    if (colon == 0 || (colon > 0 && !port.matches("[0-9]{1,5}"))) {
      throw new LauncherException(
          text + " is not a valid address. Use HOST or HOST:PORT, such as db1.example.com:5432");
    }
    return colon < 0
        ? new ServerArgument(text, POSTGRESQL)
        : new ServerArgument(text.substring(0, colon), Integer.parseInt(port));
  }

  /** Returns the address of an inventory node. */
  static ServerArgument at(JsonNode node) {
    return new ServerArgument(node.path("host").asText(), node.path("port").asInt(POSTGRESQL));
  }

  /** Whether an inventory node has this address. */
  boolean isAt(JsonNode node) {
    ServerArgument other = at(node);
    return other.host.equalsIgnoreCase(host) && other.port == port;
  }

  @Override
  public String toString() {
    return port == POSTGRESQL ? host : host + ":" + port;
  }
}
