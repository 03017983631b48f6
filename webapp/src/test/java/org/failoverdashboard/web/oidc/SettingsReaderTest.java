package org.failoverdashboard.web.oidc;

import static org.assertj.core.api.Assertions.assertThat;

import java.time.Duration;
import java.util.HashMap;
import java.util.Map;
import java.util.Optional;
import org.failoverdashboard.web.oidc.OidcSettings.SettingsReader;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

final class SettingsReaderTest {
  private final Map<String, String> environment =
      new HashMap<>(
          Map.of(
              "FAILOVER_OIDC_ISSUER", "https://sso.example.com/realms/company",
              "FAILOVER_OIDC_CLIENT_ID", "failover",
              "FAILOVER_OIDC_ROLES", "dba=admin",
              "FAILOVER_SECRET_KEY", "a key"));

  @Test
  void acceptsMinimalOidcSettings() {
    OidcSettings settings = read().settings().orElseThrow();

    assertThat(read().wrong()).isEmpty();
    assertThat(settings.label()).isEqualTo("sso.example.com");
    assertThat(settings.scopes()).containsExactly("openid", "profile");
    assertThat(settings.groups()).isEqualTo("groups");
    assertThat(settings.name()).isEqualTo("preferred_username");
    assertThat(settings.life()).isEqualTo(Duration.ofHours(8));
    assertThat(settings.secret()).isEmpty();
    assertThat(settings.own()).isEmpty();
  }

  @Test
  void oidcIsDisabledWithoutIssuer() {
    environment.clear();

    assertThat(read()).isEqualTo(new SettingsReader.Read(Optional.empty(), java.util.List.of()));
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      value = {
        "FAILOVER_OIDC_ISSUER||FAILOVER_OIDC_ISSUER is missing, but FAILOVER_OIDC_CLIENT_ID is",
        "FAILOVER_OIDC_ISSUER|http://sso.example.com|is not an https:// URL",
        "FAILOVER_OIDC_ISSUER|company|FAILOVER_OIDC_ISSUER \"company\" is not an https:// URL",
        "FAILOVER_OIDC_CLIENT_ID||FAILOVER_OIDC_CLIENT_ID is missing: set it to the client ID",
        "FAILOVER_OIDC_ROLES||FAILOVER_OIDC_ROLES is missing: map groups",
        "FAILOVER_OIDC_ROLES|dba=boss|FAILOVER_OIDC_ROLES \"boss\" of group dba is not a valid role",
        "FAILOVER_OIDC_SESSION|PT24H|FAILOVER_OIDC_SESSION must be a duration from PT5M to PT12H, but is \"PT24H\"",
        "FAILOVER_OIDC_SESSION|8 hours|must be a duration from PT5M",
        "FAILOVER_OIDC_LABEL|Our Company|FAILOVER_OIDC_LABEL \"Our Company\" must be lower-case",
        "FAILOVER_PUBLIC_URL|failover.example.com|FAILOVER_PUBLIC_URL \"failover.example.com\" is no",
        "FAILOVER_SECRET_KEY||FAILOVER_SECRET_KEY is missing",
      })
  void anInvalidSettingIsReportedWithAdvice(String name, String value, String advice) {
    environment.remove(name);
    if (value != null) {
      environment.put(name, value);
    }

    assertThat(read().settings()).isEmpty();
    assertThat(read().wrong()).singleElement().asString().contains(advice);
  }

  @Test
  void allErrorsAreReportedTogether() {
    environment.remove("FAILOVER_OIDC_CLIENT_ID");
    environment.put("FAILOVER_OIDC_ROLES", "dba");

    assertThat(read().wrong()).hasSize(2);
  }

  @Test
  void parsesScopeList() {
    environment.put("FAILOVER_OIDC_SCOPES", "openid profile, groups");

    assertThat(read().settings().orElseThrow().scopes())
        .containsExactly("openid", "profile", "groups");
  }

  @Test
  void plainHttpIsAllowedOnlyForLocalhost() {
    environment.put("FAILOVER_OIDC_ISSUER", "http://localhost:8080/realms/company");

    assertThat(read().settings()).isPresent();
  }

  private SettingsReader.Read read() {
    return SettingsReader.read(name -> Optional.ofNullable(environment.get(name)));
  }
}
