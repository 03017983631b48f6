package org.failoverdashboard.regions.api.edits;

import com.fasterxml.jackson.databind.PropertyNamingStrategies;
import com.fasterxml.jackson.databind.annotation.JsonNaming;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * A PgBouncer as submitted by a user. Null means omitted.
 *
 * @param port 6432 by default
 * @param user a member of its {@code admin_users}
 * @param databases its database entries that lead to the primary
 * @param configFile for direct connections, such as {@code /etc/pgbouncer/{node}.ini}
 * @param proxy the {@code host:port} of the proxy behind it, unless that is on the same host
 * @param password optional, stored encrypted; write-only
 * @param passwordStored in a response, whether a password is stored; in a request, false removes it
 */
@JsonNaming(PropertyNamingStrategies.SnakeCaseStrategy.class)
public record PoolerForm(
    @Nullable String host,
    @Nullable Integer port,
    @Nullable String user,
    @Nullable List<String> databases,
    @Nullable String configFile,
    @Nullable String proxy,
    @Nullable String password,
    @Nullable String passwordReference,
    @Nullable Boolean passwordStored) {
  @Override
  public String toString() {
    return "PoolerForm[host=" + host + ", port=" + port + "]";
  }
}
