package org.failoverdashboard.group;

import java.io.IOException;
import java.lang.System.Logger;
import java.lang.System.Logger.Level;
import java.nio.file.Path;
import java.sql.Connection;
import java.sql.SQLException;
import java.time.Duration;
import java.util.Map;
import org.failoverdashboard.common.postgres.Sql;
import org.failoverdashboard.common.postgres.Transactions;
import org.failoverdashboard.embedded.ControlDatabaseRoles;
import org.failoverdashboard.embedded.InstallationSecrets;
import org.failoverdashboard.embedded.PostgresSettings;
import org.failoverdashboard.group.database.SuperuserLogin;
import org.failoverdashboard.group.domain.DatabaseStatus.Role;
import org.failoverdashboard.group.domain.GroupView;
import org.postgresql.PGConnection;

/**
 * Gives the control database the newest password of the history. Every member runs these steps, so
 * a rotation continues after the loss of the member that began it:
 *
 * <ol>
 *   <li>All members store the password before any server has it, so no election lacks a login.
 *   <li>One synchronous commit changes all roles.
 *   <li>The member makes it its control password. No election can undo the change by then.
 * </ol>
 */
public final class PasswordRotation {
  private static final Logger LOG = System.getLogger(PasswordRotation.class.getName());
  private static final Duration TIMEOUT = Duration.ofSeconds(10);

  private final GroupFiles files;
  private final GroupMember member;
  private final SuperuserLogin login;
  private boolean failing;

  public PasswordRotation(GroupFiles files, GroupMember member) {
    this.files = files;
    this.member = member;
    login =
        new SuperuserLogin(
            PostgresSettings.of(
                "control", files.postgres(), member.databasePort(), secrets().controlPassword()));
  }

  public Path passwordFile() {
    return login.passwordFile();
  }

  /** Does what is due. One thread calls it repeatedly. */
  public void step() {
    try {
      // Secrets without a history are from release 0.2.0, which logged the password.
      if (secrets().history().entries().isEmpty()
          && mayChange(member.view())
          && member.view().has(files.self().id(), Role.PRIMARY)) {
        InstallationSecrets.update(files.dataDirectory(), InstallationSecrets::withNextPassword);
      }
      InstallationSecrets secrets = secrets();
      if (secrets.hasPendingPassword()) {
        rotate(secrets);
      } else {
        login.writePasswordFile(secrets.controlPassword());
      }
      failing = false;
    } catch (IOException | SQLException | RuntimeException e) {
      LOG.log(
          failing ? Level.DEBUG : Level.WARNING,
          "Updating the control database's passwords failed and will be retried. "
              + e.getMessage());
      failing = true;
    }
  }

  private void rotate(InstallationSecrets secrets) throws IOException, SQLException {
    String password = secrets.newestPassword();
    String accepted = login.acceptedPassword(member.databasePort());
    login.writePasswordFile(accepted);
    if (!accepted.equals(password)) {
      if (!mayChange(member.view())) {
        return;
      }
      new GroupClient(files).sharePasswords(secrets);
    }
    // Repeating another member's change proves that a standby has it too.
    if (member.view().hasWritablePrimary()
        && Transactions.call(
            login.dataSource(member.databasePort(), "postgres", TIMEOUT),
            connection -> alterRoles(connection, password))) {
      login.writePasswordFile(password);
      InstallationSecrets.update(files.dataDirectory(), it -> it.withControlPassword(password));
      LOG.log(
          Level.INFO, "The control database's passwords were rotated. Back up secrets.properties.");
    }
  }

  /** Returns false if a later rotation has begun, which this one must not undo. */
  private boolean alterRoles(Connection connection, String password) throws SQLException {
    Sql.execute(
        connection,
        "set local synchronous_commit = on; set local lock_timeout = '2s'; select pg_advisory_xact_lock(hashtext('password rotation'))");
    if (!secrets().newestPassword().equals(password)) {
      return false;
    }
    for (Map.Entry<String, String> role : ControlDatabaseRoles.passwords(password).entrySet()) {
      // The driver sends only a verifier, so a failed statement logs no password.
      connection
          .unwrap(PGConnection.class)
          .alterUserPassword(role.getKey(), role.getValue().toCharArray(), "scram-sha-256");
    }
    return true;
  }

  /** New logins fail until their member notices the change, so it waits for running operations. */
  private static boolean mayChange(GroupView view) {
    return view.allKnowState()
        && view.hasWritablePrimary()
        && view.state().memberIds().stream()
            .allMatch(it -> view.has(it, Role.PRIMARY) || view.has(it, Role.STANDBY))
        && view.heartbeats().values().stream()
            .noneMatch(it -> it.placement() != null && it.placement().busy());
  }

  private InstallationSecrets secrets() {
    return InstallationSecrets.in(files.dataDirectory());
  }
}
