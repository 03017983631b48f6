package org.failoverdashboard.web.ldap;

import com.unboundid.ldap.sdk.LDAPException;
import jakarta.annotation.PostConstruct;
import jakarta.enterprise.context.ApplicationScoped;
import jakarta.enterprise.event.Observes;
import jakarta.enterprise.event.Startup;
import jakarta.inject.Inject;
import java.io.IOException;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import javax.net.ssl.SSLSocketFactory;
import org.failoverdashboard.access.api.ExternalUser;
import org.failoverdashboard.access.api.ExternalUserService;
import org.failoverdashboard.access.api.Identity;
import org.failoverdashboard.access.api.RoleGrant;
import org.failoverdashboard.access.api.SessionService;
import org.failoverdashboard.common.network.TrustedCertificates;
import org.failoverdashboard.common.time.Time;
import org.failoverdashboard.web.sso.ExternalUserRules;
import org.failoverdashboard.web.sso.SignInRefusal;
import org.failoverdashboard.web.sso.SignInRefusedException;
import org.failoverdashboard.web.start.SettingValues;
import org.jspecify.annotations.Nullable;

/**
 * Authenticates users against the configured LDAP directory, if any. Configuration errors are
 * logged at startup and disable only LDAP sign-in.
 */
@ApplicationScoped
public class LdapAuthenticator {
  private static final System.Logger LOG = System.getLogger(LdapAuthenticator.class.getName());

  /** The minimum duration of a rejection, so that timing does not reveal which names exist. */
  private static final Duration MIN_REJECTION_DURATION = Duration.ofMillis(400);

  private record Ready(LdapSettings settings, LdapDirectory directory) {}

  @Inject private SettingValues settingValues;
  @Inject private ExternalUserService externalUsers;
  @Inject private Time time;
  private @Nullable Ready ready;

  void onStartup(@Observes Startup startup) {
    // Observing startup creates this bean, which logs configuration errors.
  }

  @PostConstruct
  void loadSettings() {
    LdapSettingsReader.Read read = LdapSettingsReader.read(settingValues::lookup);
    read.wrong().forEach(LdapAuthenticator::logConfigurationError);
    read.settings().ifPresent(this::configure);
  }

  private void configure(LdapSettings settings) {
    try {
      SSLSocketFactory socketFactory = TrustedCertificates.socketFactory(settings.authorities());
      ready = new Ready(settings, new LdapDirectory(settings, socketFactory, time));
    } catch (IOException failure) {
      logConfigurationError(
          "FAILOVER_LDAP_CA_FILE "
              + settings.authorities().orElse("")
              + " cannot be read: "
              + failure.getMessage());
    }
  }

  private static void logConfigurationError(String message) {
    LOG.log(System.Logger.Level.ERROR, "LDAP sign-in is disabled: " + message);
  }

  /** Returns whether a directory is configured correctly. */
  public boolean isConfigured() {
    return ready != null;
  }

  /**
   * Returns whether a user who signed in with a password is an LDAP user. The label is not
   * compared, because names keep their original label.
   */
  public boolean isLdapUser(Identity identity) {
    Ready configured = ready;
    return configured != null && identity.name().contains("~");
  }

  /** Returns the maximum session lifetime of LDAP users. */
  public Duration sessionLifetime() {
    Ready configured = ready;
    return configured == null ? SessionService.MAX_LIFETIME : configured.settings().life();
  }

  /** Returns the directory's URL, or an empty string if none is configured. */
  public String issuer() {
    Ready configured = ready;
    return configured == null ? "" : configured.settings().issuer();
  }

  /**
   * @return empty if the name or password is wrong; both take equally long
   * @throws LdapUnavailableException if the directory is unavailable
   * @throws SignInRefusedException if the credentials are correct but the user may not sign in
   */
  public Optional<Identity> byPassword(String user, String password) throws SignInRefusedException {
    Ready configured = ready;
    if (configured == null) {
      return Optional.empty();
    }
    long startNanos = time.nanoTime();
    String username = ExternalUserRules.name(user);
    Optional<LdapDirectory.LdapUser> ldapUser = findUser(configured, username, password);
    if (ldapUser.isEmpty()) {
      waitUntil(startNanos + MIN_REJECTION_DURATION.toNanos());
      return Optional.empty();
    }
    return Optional.of(registerUser(configured.settings(), username, ldapUser.get()));
  }

  private static Optional<LdapDirectory.LdapUser> findUser(
      Ready configured, String name, String password) throws SignInRefusedException {
    try {
      return name.isEmpty()
          ? configured.directory().authenticate("nobody", "")
          : configured.directory().authenticate(name, password);
    } catch (LDAPException failure) {
      LOG.log(
          System.Logger.Level.WARNING,
          configured.settings().issuer()
              + " is unavailable or returned an error: "
              + failure.getMessage());
      throw new LdapUnavailableException(configured.settings().issuer(), failure);
    }
  }

  private Identity registerUser(LdapSettings settings, String name, LdapDirectory.LdapUser ldapUser)
      throws SignInRefusedException {
    List<RoleGrant> grants = settings.roles().grants(ldapUser.groups());
    String localName = settings.localName(name);
    if (grants.isEmpty()) {
      externalUsers.revokeAllPermissions(settings.issuer(), ldapUser.subject());
      externalUsers.revokeAllPermissions(settings.issuer(), ldapUser.former());
      throw new SignInRefusedException(
          SignInRefusal.NO_ROLE, "None of the user's groups is mapped to a role", localName);
    }
    return ExternalUserRules.admitted(
        externalUsers.register(
            new ExternalUser(
                settings.issuer(), ldapUser.subject(), ldapUser.former(), localName, grants)));
  }

  private void waitUntil(long nanos) {
    long remainingNanos = nanos - time.nanoTime();
    if (remainingNanos <= 0) {
      return;
    }
    try {
      time.sleep(Duration.ofNanos(remainingNanos));
    } catch (InterruptedException interrupted) {
      Thread.currentThread().interrupt();
    }
  }
}
