package org.failoverdashboard.regions.api.inventory;

/** The credentials for a PostgreSQL connection. They never appear in responses, logs or events. */
public record Credentials(String user, String password, String database) {
  @Override
  public String toString() {
    return "Credentials[user=" + user + ", password=***, database=" + database + "]";
  }
}
