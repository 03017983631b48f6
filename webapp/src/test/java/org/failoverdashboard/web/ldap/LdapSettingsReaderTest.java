package org.failoverdashboard.web.ldap;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.failoverdashboard.common.network.HostPort;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

final class LdapSettingsReaderTest {
  private final Map<String, String> environment =
      new HashMap<>(
          Map.of(
              "FAILOVER_LDAP_URL", "ldaps://ldap.example.com",
              "FAILOVER_LDAP_USERS", "ou=people,dc=example",
              "FAILOVER_LDAP_ROLES", "cn=dba,ou=groups=admin"));

  @Test
  void acceptsMinimalLdapSettings() {
    LdapSettings settings = read().settings().orElseThrow();

    assertThat(settings.issuer()).isEqualTo("ldaps://ldap.example.com:636");
    assertThat(settings.label()).isEqualTo("ldap.example.com");
    assertThat(settings.roles().grants(List.of("cn=dba,ou=groups"))).hasSize(1);
  }

  @Test
  void allowsRemoteLdapUrlWhenStartTlsIsEnabled() {
    environment.put("FAILOVER_LDAP_URL", "ldap://ldap.example.com");
    environment.put("FAILOVER_LDAP_STARTTLS", "true");

    LdapSettings settings = read().settings().orElseThrow();

    assertThat(settings.secrecy()).isEqualTo(LdapSettings.LdapTlsMode.START_TLS);
    assertThat(settings.issuer()).isEqualTo("ldap://ldap.example.com:389");
  }

  @Test
  void acceptsSeveralServersAndAnyGroupSpelling() {
    environment.put("FAILOVER_LDAP_URL", "ldaps://one.example.com, ldaps://two.example.com:1636");
    environment.put("FAILOVER_LDAP_ROLES", "CN=DBA, OU=Groups=admin; On-Call=operator");

    LdapSettings settings = read().settings().orElseThrow();

    assertThat(settings.servers())
        .containsExactly(
            new HostPort("one.example.com", 636), new HostPort("two.example.com", 1636));
    assertThat(settings.roles().grants(List.of("cn=dba,ou=groups", "on-call"))).hasSize(2);
  }

  @Test
  void ldapIsDisabledWithoutServerAddress() {
    environment.remove("FAILOVER_LDAP_URL");

    assertThat(read().settings()).isEmpty();
    assertThat(read().wrong()).isEmpty();
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      value = {
        "FAILOVER_LDAP_URL|ldap://ldap.example.com|FAILOVER_LDAP_URL"
            + " \"ldap://ldap.example.com\" is not an ldaps://",
        "FAILOVER_LDAP_URL|ldaps://a.example.com ldap://localhost|must use the same scheme",
        "FAILOVER_LDAP_GROUPS|groups|FAILOVER_LDAP_GROUPS \"groups\" is not a valid DN",
        "FAILOVER_LDAP_USERS||FAILOVER_LDAP_USERS is missing: set it to the base DN",
        "FAILOVER_LDAP_ROLES||FAILOVER_LDAP_ROLES is missing",
        "FAILOVER_LDAP_ROLES|dba=boss|\"boss\" of group dba is not a valid role",
        "FAILOVER_LDAP_USERS|people|FAILOVER_LDAP_USERS \"people\" is not a valid DN",
        "FAILOVER_LDAP_STARTTLS|yes|FAILOVER_LDAP_STARTTLS \"yes\" must be true or false",
        "FAILOVER_LDAP_STARTTLS|true|FAILOVER_LDAP_STARTTLS requires ldap://",
        "FAILOVER_LDAP_FILTER|(uid={0}|FAILOVER_LDAP_FILTER \"(uid={0}\" must be a filter",
        "FAILOVER_LDAP_FILTER|uid|FAILOVER_LDAP_FILTER \"uid\" must be a filter with {0}",
        "FAILOVER_LDAP_SESSION|1h|FAILOVER_LDAP_SESSION must be a duration from PT5M to PT12H, but is \"1h\"",
        "FAILOVER_LDAP_LABEL|A B|FAILOVER_LDAP_LABEL \"A B\" must be",
      })
  void anInvalidSettingIsReportedWithAdvice(String name, String value, String advice) {
    environment.remove(name);
    if (value != null) {
      environment.put(name, value);
    }

    assertThat(read().settings()).isEmpty();
    assertThat(read().wrong()).singleElement().asString().contains(advice);
  }

  private LdapSettingsReader.Read read() {
    return LdapSettingsReader.read(name -> Optional.ofNullable(environment.get(name)));
  }
}
