package org.failoverdashboard.web.ldap;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.junit.jupiter.api.Assertions.assertTimeoutPreemptively;

import com.unboundid.ldap.sdk.LDAPException;
import java.io.IOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Optional;
import org.failoverdashboard.common.network.HostPort;
import org.failoverdashboard.common.network.TrustedCertificates;
import org.failoverdashboard.common.time.SystemTime;
import org.failoverdashboard.embedded.CertificateAuthority;
import org.failoverdashboard.web.ldap.LdapSettings.LdapTlsMode;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;
import org.junit.jupiter.params.provider.EnumSource.Mode;

/** Whom a password is shown, over real TLS. */
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
final class LdapTlsTest {
  private CertificateAuthority authority;
  private CertificateAuthority otherAuthority;

  @BeforeAll
  void createAuthorities(@TempDir Path directory) {
    authority = CertificateAuthority.in(directory.resolve("authority"));
    otherAuthority = CertificateAuthority.in(directory.resolve("another"));
  }

  @ParameterizedTest
  @EnumSource(value = LdapTlsMode.class, mode = Mode.EXCLUDE, names = "NONE")
  void acceptsServerWithValidCertificate(LdapTlsMode ldapTlsMode) throws Exception {
    try (CompanyDirectory company =
        CompanyDirectory.start(authority.sign("right-" + ldapTlsMode, "dns:localhost"))) {
      LdapDirectory directory = directory(company.settings(ldapTlsMode), authority);

      assertThat(directory.authenticate("lena", CompanyDirectory.PASSWORD)).isPresent();
      assertThat(directory.authenticate("lena", "wrong")).isEmpty();
    }
  }

  @ParameterizedTest
  @EnumSource(value = LdapTlsMode.class, mode = Mode.EXCLUDE, names = "NONE")
  void rejectsCertificateOfAnotherHost(LdapTlsMode ldapTlsMode) {
    try (CompanyDirectory company =
        CompanyDirectory.start(authority.sign("other-" + ldapTlsMode, "dns:ldap.example.com"))) {
      assertRejected(company, ldapTlsMode, authority, "localhost");
    }
  }

  @ParameterizedTest
  @EnumSource(value = LdapTlsMode.class, mode = Mode.EXCLUDE, names = "NONE")
  void rejectsCertificateFromAnotherAuthority(LdapTlsMode ldapTlsMode) {
    try (CompanyDirectory company =
        CompanyDirectory.start(authority.sign("foreign-" + ldapTlsMode, "dns:localhost"))) {
      // The LDAP SDK reports either text, depending on which of its threads runs the handshake.
      assertRejected(company, ldapTlsMode, otherAuthority, "PKIX path|peer not authenticated");
    }
  }

  @Test
  void sendsNoCredentialsWhenStartTlsIsRefused() {
    try (CompanyDirectory company = CompanyDirectory.start()) {
      assertRejected(company, LdapTlsMode.START_TLS, authority, "");
    }
  }

  /** Its machine takes connections, and its program says nothing. */
  @ParameterizedTest
  @EnumSource(value = LdapTlsMode.class, mode = Mode.EXCLUDE, names = "NONE")
  void triesNextServerWhenFirstServerHangs(LdapTlsMode ldapTlsMode) throws Exception {
    try (ServerSocket hungServer = new ServerSocket(0, 50, InetAddress.getLoopbackAddress());
        CompanyDirectory company =
            CompanyDirectory.start(authority.sign("next-" + ldapTlsMode, "dns:localhost"))) {
      HostPort first = new HostPort("localhost", hungServer.getLocalPort());
      LdapDirectory directory =
          directory(
              company.settings(first, ldapTlsMode, CompanyDirectory.LOOKUP_PASSWORD), authority);

      assertTimeoutPreemptively(
          Duration.ofSeconds(5),
          () -> assertThat(directory.authenticate("lena", CompanyDirectory.PASSWORD)).isPresent());
    }
  }

  private static void assertRejected(
      CompanyDirectory company,
      LdapTlsMode ldapTlsMode,
      CertificateAuthority trustedAuthority,
      String reason) {
    assertThatThrownBy(() ->
            directory(company.settings(ldapTlsMode), trustedAuthority)
                .authenticate("lena", CompanyDirectory.PASSWORD))
        .isInstanceOf(LDAPException.class)
        .hasMessageFindingMatch(reason);
    assertThat(company.drainRequests()).isEmpty();
  }

  private static LdapDirectory directory(
      LdapSettings settings, CertificateAuthority trustedAuthority) throws IOException {
    return new LdapDirectory(
        settings,
        TrustedCertificates.socketFactory(Optional.of(trustedAuthority.file().toString())),
        new SystemTime());
  }
}
