package org.failoverdashboard.client.setup;

import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Set;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.failoverdashboard.common.network.CidrRange;
import org.failoverdashboard.regions.api.postgres.NodeSetupScript;

/**
 * Decides which of setup's lines in pg_hba.conf and the password file must outlast a release.
 *
 * <p>Invariant: a line of a streaming role is removed only if a line of the user's provably has the
 * same effect.
 */
final class ReplicationLogins {
  private static final String HBA_MARKER_REGEX =
      "# (BEGIN|END) failover setup: (own|existing) roles";
  private static final Pattern RULE_PATTERN =
      Pattern.compile(
          "\\s*(host|hostssl)\\s+(\"[^\"]*\"|[^\\s\"#]+)\\s+(\"[^\"]*\"|[^\\s\"#]+)\\s+(\\S+)\\s+\\S.*");
  private static final Pattern PASSWORD_PATTERN =
      Pattern.compile(String.join(":", Collections.nCopies(5, "((?:[^:\\\\]|\\\\.)*+)")) + ".*");

  private ReplicationLogins() {}

  /**
   * A line that setup wrote to pg_hba.conf.
   *
   * @param needed whether a standby may depend on it
   */
  record SetupRule(String line, String address, boolean betweenNodes, boolean needed) {}

  private record Rule(String type, List<String> databases, List<String> users, String address) {
    boolean covers(Rule other, String database) {
      return (type.equals("host") || type.equals(other.type))
          && (databases.contains(database)
              || (databases.contains("all") && !database.equals("replication")))
          && (users.contains("all") || users.containsAll(other.users))
          && (address.equals("all") || contains(address, other.address));
    }
  }

  /**
   * @param database the one that Failover Dashboard and pg_rewind connect to; setup admits a
   *     monitoring role of its own to all databases
   * @param synchronizesSlots whether standbys also connect to the database postgres
   */
  static List<SetupRule> setupRules(
      List<String> lines, String database, Set<String> streamingRoles, boolean synchronizesSlots) {
    List<Rule> earlierUserRules = new ArrayList<>();
    List<SetupRule> rules = new ArrayList<>();
    boolean inBlock = false;
    boolean ownRoles = false;
    for (String line : lines) {
      if (line.matches(HBA_MARKER_REGEX)) {
        inBlock = line.startsWith("# BEGIN");
        ownRoles = line.endsWith("own roles");
      }
      Matcher fields = RULE_PATTERN.matcher(line);
      if (!fields.matches()) {
        continue;
      }
      Rule rule =
          new Rule(
              fields.group(1), names(fields.group(2)), names(fields.group(3)), fields.group(4));
      if (!inBlock) {
        earlierUserRules.add(rule);
      } else if (rule.databases().contains("replication")) {
        boolean needed =
            streamingRoles.stream().map(NodeSetupScript::inFile).anyMatch(rule.users()::contains)
                && rule.databases().stream()
                    .filter(name -> synchronizesSlots || name.equals("replication"))
                    .anyMatch(
                        name -> earlierUserRules.stream().noneMatch(it -> it.covers(rule, name)));
        rules.add(new SetupRule(line, rule.address(), true, needed));
      } else if (rule.databases().equals(List.of(NodeSetupScript.inFile(database)))
          || (ownRoles && rule.databases().equals(List.of("all")))) {
        rules.add(
            new SetupRule(
                line, rule.address(), rule.users().contains(SetupAccounts.REWIND_ROLE), false));
      }
    }
    return rules;
  }

  /** Whether a line outside setup's blocks names the role, as that of a retired standby does. */
  static boolean hasUserRule(List<String> lines, String role) {
    boolean inBlock = false;
    for (String line : lines) {
      Matcher fields = RULE_PATTERN.matcher(line);
      if (line.matches(HBA_MARKER_REGEX)) {
        inBlock = line.startsWith("# BEGIN");
      } else if (!inBlock && fields.matches() && names(fields.group(3)).contains(role)) {
        return true;
      }
    }
    return false;
  }

  private static List<String> names(String field) {
    return field.startsWith("\"") ? List.of(field) : List.of(field.split(",", -1));
  }

  private static boolean contains(String outer, String inner) {
    if (!Stream.of(outer, inner)
        .allMatch(it -> it.contains("/") && DashboardAddresses.isValid(it))) {
      return false;
    }
    CidrRange outerRange = CidrRange.parse(outer);
    CidrRange innerRange = CidrRange.parse(inner);
    return outerRange.bits() <= innerRange.bits() && outerRange.contains(innerRange.begin());
  }

  private record Password(
      String line, String host, String port, String database, String user, String password) {
    boolean appliesTo(Password other, String otherDatabase) {
      return matches(host, other.host)
          && matches(port, other.port)
          && matches(database, otherDatabase)
          && matches(user, other.user);
    }

    private static boolean matches(String field, String value) {
      return field.equals("*") || field.equals(value);
    }
  }

  /**
   * Returns setup's lines without which libpq would find no password, or another one, for these
   * roles.
   */
  static List<String> neededPasswords(
      List<String> lines, int port, Set<String> roles, boolean synchronizesSlots) {
    List<Password> ofSetup = new ArrayList<>();
    List<Password> ofUser = new ArrayList<>();
    boolean inBlock = false;
    for (String line : lines) {
      Matcher fields = PASSWORD_PATTERN.matcher(line);
      if (line.matches("# (BEGIN|END) failover setup: port " + port)) {
        inBlock = line.startsWith("# BEGIN");
      } else if (fields.matches()) {
        (inBlock ? ofSetup : ofUser)
            .add(
                new Password(
                    line,
                    fields.group(1),
                    fields.group(2),
                    fields.group(3),
                    fields.group(4),
                    fields.group(5)));
      }
    }
    List<String> databases =
        synchronizesSlots ? List.of("replication", "postgres") : List.of("replication");
    return ofSetup.stream()
        .filter(entry -> roles.contains(entry.user().replaceAll("\\\\(.)", "$1")))
        .filter(entry ->
            !databases.stream().allMatch(database -> findsSamePassword(ofUser, entry, database)))
        .map(Password::line)
        .toList();
  }

  private static boolean findsSamePassword(List<Password> file, Password entry, String database) {
    return file.stream()
        .filter(it -> it.appliesTo(entry, database))
        .limit(1)
        .anyMatch(it -> it.password().equals(entry.password()));
  }
}
