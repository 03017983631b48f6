package org.failoverdashboard.client.setup;

import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.failoverdashboard.client.ClientException;
import org.failoverdashboard.common.postgres.ConnectionString;
import org.failoverdashboard.regions.api.postgres.NodeSetupScript;
import org.jspecify.annotations.Nullable;

/**
 * Chooses the database roles and their passwords.
 *
 * <p>Invariant: only a role that setup created gets a new password, and only if no host has the
 * current one. The hosts' password files are all the state that a later run needs.
 */
final class SetupAccounts {
  static final String REWIND_ROLE = "failover_rewind";
  static final String REPLICATION_ROLE = "failover_replicator";
  private static final int FIRST_VERSION_WITH_PARAMETER_GRANTS = 15;

  /**
   * A role and how it logs in.
   *
   * @param password null if it is unknown
   * @param tls its TLS connection parameters
   */
  record Account(DatabaseRole role, @Nullable String password, Map<String, String> tls) {
    boolean isUserOf(ConnectionString connection) {
      return connection.value("user").filter(role.name()::equals).isPresent();
    }

    @Override
    public String toString() {
      return role.name();
    }
  }

  final Account monitoring;
  final Account rewind;

  /** The roles that standbys stream with. A rejoin uses the first. */
  final List<Account> replicationAccounts = new ArrayList<>();

  final List<String> warnings = new ArrayList<>();

  private final HostReport primary;
  private final List<String> passwords;
  private final List<String> statements = new ArrayList<>();
  private final List<String> changes = new ArrayList<>();

  SetupAccounts(ClusterLayout cluster, String user, List<String> suppliedPasswords) {
    primary = cluster.primary().report();
    passwords =
        Stream.concat(
                suppliedPasswords.stream(),
                cluster.members().stream().flatMap(it -> it.report().passwords()))
            .filter(it -> !it.isEmpty())
            .distinct()
            .toList();
    monitoring =
        monitoringAccount(
            cluster, cluster.inventoryEntry(cluster.primary()).path("user").asText(user));
    List<ConnectionString> connections =
        Stream.of("rejoin_conninfo", "primary_conninfo")
            .flatMap(name ->
                cluster.members().stream().flatMap(it -> it.report().connection(name).stream()))
            .toList();
    connections.forEach(this::addStreamingAccount);
    Map<String, String> tls =
        connections.isEmpty()
            ? Map.of()
            : parameters(connections.getFirst(), "sslmode", "sslrootcert");
    if (replicationAccounts.isEmpty()) {
      replicationAccounts.add(requirePassword(account(REPLICATION_ROLE, "REPLICATION", tls)));
    }
    rewind = requirePassword(account(REWIND_ROLE, "", tls));
    statements.add(
        "GRANT EXECUTE ON FUNCTION pg_ls_dir(text, boolean, boolean), pg_stat_file(text, boolean), pg_read_binary_file(text), pg_read_binary_file(text, bigint, bigint, boolean) TO "
            + REWIND_ROLE
            + ";");
    statements.add(
        "GRANT CONNECT ON DATABASE %s TO %s, %s;"
            .formatted(
                quoteIdentifier(cluster.database()),
                REWIND_ROLE,
                quoteIdentifier(monitoring.role().name())));
    if (primary.number("version") >= FIRST_VERSION_WITH_PARAMETER_GRANTS) {
      statements.add("GRANT pg_checkpoint TO " + REWIND_ROLE + ";");
    }
    changes.add("let " + REWIND_ROLE + " read the data files");
  }

  /** Returns psql input that can be run repeatedly. */
  String sql() {
    return String.join("\n", statements);
  }

  String description() {
    return "Roles: " + String.join("; ", changes);
  }

  private Account monitoringAccount(ClusterLayout cluster, String name) {
    // The inventory holds the password of a monitored cluster, so it must never be replaced.
    Account account =
        cluster.inventory().isMissingNode()
            ? account(name, "CONNECTION LIMIT 20", Map.of())
            : findExistingAccount(name, Map.of())
                .orElseThrow(() ->
                    ClientException.refused(
                        "The monitoring role "
                            + name
                            + " was not found. Create it, and grant it pg_monitor."));
    if (!cluster.newMembers().isEmpty()
        && !cluster.inventoryEntry(cluster.primary()).hasNonNull("password_reference")) {
      requirePassword(account);
    }
    if (account.role().superuser()) {
      return account;
    }
    if (primary.number("version") < FIRST_VERSION_WITH_PARAMETER_GRANTS) {
      throw ClientException.refused(
          "Before PostgreSQL 15, a failover needs a superuser. Create one, and give it with --user and --password-file.");
    }
    statements.add(
        Pattern.compile("(?m)^CREATE ROLE (\\w+) NOLOGIN;")
            .matcher(NodeSetupScript.ROLES_SQL)
            .replaceAll(role -> Matcher.quoteReplacement(createRoleSql(role.group(1), "NOLOGIN"))));
    statements.add(
        "GRANT failover_act TO %1$s;\nALTER ROLE %1$s REPLICATION;"
            .formatted(quoteIdentifier(name)));
    changes.add("give " + name + " REPLICATION and the privileges of roles.sql");
    return account;
  }

  private void addStreamingAccount(ConnectionString connection) {
    String name = connection.value("user").orElse(primary.value("owner"));
    if (replicationAccounts.stream().noneMatch(it -> it.role().name().equals(name))) {
      Map<String, String> tls =
          parameters(connection, "sslmode", "sslrootcert", "sslcert", "sslkey");
      Account account = findExistingAccount(name, tls).orElse(null);
      if (account != null && account.password() != null) {
        replicationAccounts.add(account);
      } else if (!name.equals(REPLICATION_ROLE)) {
        warnings.add(
            "No host has a valid password for the replication role %s, so its logins are tested but not set up. If it has one, give it with --password-file."
                .formatted(name));
      }
    }
  }

  private Optional<Account> findExistingAccount(String name, Map<String, String> tls) {
    return primary
        .role(name)
        .map(role ->
            new Account(
                role, passwords.stream().filter(role::hasPassword).findFirst().orElse(null), tls));
  }

  private Account account(String name, String attributes, Map<String, String> tls) {
    Optional<Account> existingAccount = findExistingAccount(name, tls);
    if (existingAccount
        .filter(it -> it.password() != null || !it.role().createdBySetup())
        .isPresent()) {
      return existingAccount.get();
    }
    String password = DatabaseRole.newPassword();
    DatabaseRole role = DatabaseRole.create(name, password);
    statements.add(createRoleSql(name, "LOGIN " + attributes));
    statements.add(
        "ALTER ROLE %1$s PASSWORD '%2$s';\nCOMMENT ON ROLE %1$s IS 'Created by failover setup';"
            .formatted(quoteIdentifier(name), role.passwordHash()));
    changes.add((existingAccount.isPresent() ? "replace the lost password of " : "create ") + name);
    return new Account(role, password, tls);
  }

  private static Account requirePassword(Account account) {
    if (account.password() == null) {
      throw ClientException.refused(
          "The role "
              + account
              + " already exists, and setup does not change its password. Give that password with --password-file.");
    }
    return account;
  }

  private static Map<String, String> parameters(ConnectionString connection, String... keywords) {
    Map<String, String> values = new TreeMap<>();
    Stream.of(keywords)
        .forEach(
            keyword -> connection.value(keyword).ifPresent(value -> values.put(keyword, value)));
    return values;
  }

  private static String createRoleSql(String name, String attributes) {
    return "SELECT 'CREATE ROLE \"%1$s\" %2$s' WHERE to_regrole('%1$s') IS NULL \\gexec"
        .formatted(name, attributes);
  }

  private static String quoteIdentifier(String name) {
    return '"' + name.replace("\"", "\"\"") + '"';
  }
}
