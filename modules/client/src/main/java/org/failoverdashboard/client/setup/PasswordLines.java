package org.failoverdashboard.client.setup;

import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import org.failoverdashboard.client.setup.ClusterLayout.Member;
import org.failoverdashboard.client.setup.SetupAccounts.Account;
import org.failoverdashboard.common.postgres.ConnectionString;

/**
 * Generates setup's block of a host's {@code .pgpass}. Each line names its server, because other
 * clusters on the host may have roles of the same name.
 */
final class PasswordLines {
  private PasswordLines() {}

  /**
   * @param newPasswords by role name; they replace those of the accounts
   */
  static String of(
      ClusterLayout cluster,
      Member member,
      SetupAccounts accounts,
      Map<String, String> newPasswords) {
    Optional<ConnectionString> upstream = member.report().connection("primary_conninfo");
    List<Account> storedAccounts = new ArrayList<>(accounts.replicationAccounts);
    storedAccounts.add(accounts.rewind);
    if (accounts.monitoring.role().createdBySetup()) {
      storedAccounts.add(accounts.monitoring);
    }
    Set<String> lines = new TreeSet<>();
    for (Account account : storedAccounts) {
      String role = account.role().name();
      String password =
          newPasswords.containsKey(role) ? newPasswords.get(role) : account.password();
      if (password != null) {
        String ending = ":*:" + credentials(role, password);
        cluster.members().forEach(peer -> lines.add(peer.replicationAddress() + ending));
        // A standby may know its upstream server by another name.
        upstream.filter(account::isUserOf).stream()
            .flatMap(it -> it.addresses().stream())
            .forEach(it -> lines.add(escape(it.host()) + ":" + it.port() + ending));
      }
    }
    return String.join("\n", lines);
  }

  static String credentials(String role, String password) {
    return escape(role) + ":" + escape(password);
  }

  private static String escape(String field) {
    return field.replaceAll("[\\\\:]", "\\\\$0");
  }
}
