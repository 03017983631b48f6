package org.failoverdashboard.core.dependents;

import java.util.List;
import org.failoverdashboard.common.network.CidrRange;
import org.failoverdashboard.core.api.Dependent;
import org.failoverdashboard.core.api.Dependent.Transport;

/**
 * A pg_hba.conf entry (PostgreSQL manual, 20.1 "The pg_hba.conf File"). The server has expanded the
 * groups and regular expressions in its lists.
 *
 * @param netmask empty if the address is a key word or a host name
 */
public record HbaEntry(
    String type,
    List<String> databases,
    List<String> users,
    String address,
    String netmask,
    String method) {

  /**
   * Expands groups and, from version 16, regular expressions. {@code pg_has_role} would make a
   * superuser a member of every group, which pg_hba.conf does not (hba.c, {@code is_member}).
   */
  public static final String SELECT_SQL =
      """
      select type as entry_type,
        database || array(select datname::text from pg_database, unnest(database) token
          where case when regexes and token like '/%' then datname ~ regexp_replace(token, '^/', '') end order by 1),
        user_name || array(
          with recursive members as (
            select oid from pg_roles, unnest(user_name) token
            where token = '+' || rolname
            union select member from pg_auth_members join members on roleid = members.oid)
          select pg_get_userbyid(oid)::text from members
          union select rolname::text from pg_roles, unnest(user_name) token
          where regexes and token like '/%' and case when regexes and token like '/%' then rolname ~ regexp_replace(token, '^/', '') end
          order by 1),
        address, coalesce(netmask, ''), auth_method
      from pg_hba_file_rules, (select current_setting('server_version_num')::int >= 160000 as regexes) version
      """;

  /** Whether it could apply. Only the server can resolve a host name or {@code samenet}. */
  boolean mayMatch(Dependent client) {
    return matchesTransport(client.transport())
        && (users.contains("all") || users.contains(client.user()))
        && (matchesDatabase(client)
            || (!client.database().isEmpty()
                && (databases.contains("samerole") || databases.contains("samegroup"))))
        && (netmask.isEmpty() || CidrRange.masked(address, netmask).contains(client.address()));
  }

  boolean matches(Dependent client) {
    return mayMatch(client)
        && matchesDatabase(client)
        && (!netmask.isEmpty() || address.equals("all"));
  }

  boolean rejects() {
    return method.equals("reject");
  }

  /** Whether the same entry means something else on each host. */
  boolean dependsOnHost() {
    return address.equals("samenet") || address.equals("samehost");
  }

  /** Whether credentials that satisfy the other entry also satisfy this one. */
  boolean acceptsCredentialsOf(HbaEntry other) {
    return method.equals(other.method)
        || method.equals("trust")
        || (method.equals("md5") && other.method.equals("scram-sha-256"));
  }

  private boolean matchesDatabase(Dependent client) {
    if (client.database().isEmpty()) {
      return databases.contains("replication");
    }
    return databases.contains("all")
        || databases.contains(client.database())
        || (databases.contains("sameuser") && client.database().equals(client.user()));
  }

  private boolean matchesTransport(Transport transport) {
    if (type.equals("local") != (transport == Transport.LOCAL)) {
      return false;
    }
    return switch (type) {
      case "hostssl" -> transport == Transport.TLS;
      case "hostnossl" -> transport != Transport.TLS;
      case "hostgssenc" -> transport == Transport.GSSAPI;
      case "hostnogssenc" -> transport != Transport.GSSAPI;
      default -> true;
    };
  }
}
