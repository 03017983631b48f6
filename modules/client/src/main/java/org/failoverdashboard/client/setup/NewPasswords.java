package org.failoverdashboard.client.setup;

import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.failoverdashboard.client.ClientException;
import org.failoverdashboard.client.setup.ClusterLayout.Member;
import org.failoverdashboard.client.setup.SetupAccounts.Account;

/**
 * The passwords that a rotation sets.
 *
 * @param hashes by role name
 * @param alreadySet whether an interrupted rotation has given them to the roles
 */
record NewPasswords(
    Map<String, String> byRole,
    Map<String, String> hashes,
    boolean alreadySet,
    List<String> warnings) {

  /** A host name in {@code .pgpass} that matches no connection. */
  private static final String PENDING_HOST = "failover-next.invalid";

  static ClientException notSetUp(String host) {
    return ClientException.refused(
        host + " is not set up. Run setup without --rotate-passwords first.");
  }

  static void requireSetUp(ClusterLayout cluster) {
    for (Member member : cluster.members()) {
      if (member.skipped()) {
        throw ClientException.refused(
            member.name()
                + " is unreachable, and would keep the old passwords. Restore it, or release it.");
      }
      if (cluster.newMembers().contains(member)
          || member.report().value("rejoin_conninfo").isEmpty()) {
        throw notSetUp(member.name());
      }
    }
  }

  /**
   * @param suppliedLines those of {@code --password-file}
   */
  static NewPasswords choose(
      ClusterLayout cluster, SetupAccounts accounts, List<String> suppliedLines) {
    List<DatabaseRole> roles =
        Stream.concat(
                Stream.of(accounts.monitoring, accounts.rewind),
                accounts.replicationAccounts.stream())
            .map(Account::role)
            .distinct()
            .toList();
    Map<String, String> passwords = new TreeMap<>();
    roles.forEach(
        role -> findPending(cluster, role).ifPresent(it -> passwords.put(role.name(), it)));
    if (!passwords.isEmpty()) {
      return new NewPasswords(passwords, Map.of(), true, List.of());
    }
    Map<String, String> supplied = parse(suppliedLines, roles);
    List<String> warnings = new ArrayList<>();
    for (DatabaseRole role : roles) {
      if (role.equals(accounts.monitoring.role())
          && cluster.inventory().findValues("password_reference").stream()
              .anyMatch(it -> it.isTextual())) {
        warnings.add(
            role
                + " is not changed, because the instances read its password from a password_reference. Change the role and that secret yourself.");
      } else if (supplied.containsKey(role.name())) {
        passwords.put(role.name(), supplied.get(role.name()));
        warnings.add(
            "Other programs that log in as "
                + role
                + ", such as a backup tool, need the new password.");
      } else if (role.createdBySetup()) {
        passwords.put(role.name(), DatabaseRole.newPassword());
      } else {
        warnings.add(
            "%1$s is your own role, and is not changed. To change it, give --password-file with the line %1$s:PASSWORD."
                .formatted(role));
      }
    }
    if (passwords.isEmpty()) {
      throw ClientException.refused(String.join("\n", warnings));
    }
    cluster.membersExcept(cluster.primary()).forEach(it -> requireCurrentStandby(it, passwords));
    Map<String, String> hashes = new TreeMap<>();
    passwords.forEach(
        (role, password) -> hashes.put(role, DatabaseRole.create(role, password).passwordHash()));
    return new NewPasswords(passwords, hashes, false, warnings);
  }

  private static Optional<String> findPending(ClusterLayout cluster, DatabaseRole role) {
    return cluster.members().stream()
        .flatMap(it -> it.report().passwords(pendingPrefix(it)))
        .distinct()
        .filter(role::hasPassword)
        .findFirst();
  }

  private static Map<String, String> parse(List<String> lines, List<DatabaseRole> roles) {
    Map<String, String> passwords = new TreeMap<>();
    for (String line : lines.stream().filter(it -> !it.isBlank()).toList()) {
      String[] fields = line.split(":", 2);
      if (fields.length < 2
          || fields[1].isBlank()
          || roles.stream().noneMatch(it -> it.name().equals(fields[0]))) {
        // The line may be a password, so it is not quoted.
        throw ClientException.usage(
            "With --rotate-passwords, each line of --password-file must be ROLE:PASSWORD, for one of "
                + roles
                + ".");
      }
      passwords.put(fields[0], fields[1]);
    }
    return passwords;
  }

  private static void requireCurrentStandby(Member member, Map<String, String> passwords) {
    HostReport report = member.report();
    if (report.values("sender").isEmpty() || !report.values("replay_delayed").isEmpty()) {
      throw ClientException.refused(
          member.name()
              + " is not streaming, or its replay is paused, delayed or behind. It would keep the old passwords. Let it catch up first.");
    }
    if (report
        .connection("primary_conninfo")
        .filter(
            it -> it.hasPassword() && it.value("user").filter(passwords::containsKey).isPresent())
        .isPresent()) {
      throw ClientException.refused(
          "The primary_conninfo of "
              + member.name()
              + " holds a password. Run setup without --rotate-passwords, which moves it to .pgpass.");
    }
  }

  /** Returns the lines that keep the passwords in {@code .pgpass} without using them. */
  String pendingLines(Member member) {
    return byRole.entrySet().stream()
        .map(it ->
            pendingPrefix(member) + "*:" + PasswordLines.credentials(it.getKey(), it.getValue()))
        .collect(Collectors.joining("\n"));
  }

  private static String pendingPrefix(Member member) {
    return PENDING_HOST + ":" + member.address().port() + ":";
  }

  @Override
  public String toString() {
    return byRole.keySet().toString();
  }
}
