package org.failoverdashboard.architecture;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.EnumSet;
import java.util.List;
import java.util.Set;
import org.failoverdashboard.common.settings.Setting;
import org.junit.jupiter.api.Test;

/** Generates the settings reference and {@code failover.conf.example} from the catalog. */
class SettingsDocumentTest {
  private static final Path REFERENCE = Path.of("../docs/reference/configuration.md");
  private static final Path EXAMPLE =
      Path.of("../modules/launcher/src/main/release/conf/failover.conf.example");

  private static final List<Section> SECTIONS =
      List.of(
          new Section("Instance", Setting.CONF, Setting.LOG_LEVEL),
          new Section("Control database", Setting.DB_HOST, Setting.REPLICA_OLDEST_MS),
          new Section("Redis", Setting.REDIS_URL, Setting.REDIS_REGION),
          new Section("Addresses and ports", Setting.HTTP_HOST, Setting.PUBLIC_URL),
          new Section("Monitored nodes", Setting.NODES_TLS, Setting.HOOK_TIMEOUT),
          new Section("Secrets and users", Setting.SECRET_KEY, Setting.LIMITS_WEBSOCKETS_PER_USER),
          new Section("OpenID Connect", Setting.OIDC_ISSUER, Setting.OIDC_CA_FILE),
          new Section("LDAP", Setting.LDAP_URL, Setting.LDAP_CA_FILE),
          new Section("History", Setting.HISTORY_KEEP_EVENTS_DAYS, Setting.HISTORY_WAITING_SAMPLES),
          new Section("Notifications", Setting.ALERTS_CA_FILE, Setting.WEBHOOK_EVENTS));

  private record Section(String title, Setting first, Setting last) {
    Set<Setting> settings() {
      return EnumSet.range(first, last);
    }
  }

  @Test
  void everyServerSettingIsInOneSection() {
    Set<Setting> serverSettings = EnumSet.copyOf(Setting.configurable());
    serverSettings.removeAll(EnumSet.range(Setting.URL, Setting.LAB_CONTROL));

    assertThat(SECTIONS.stream().flatMap(section -> section.settings().stream()))
        .containsExactlyElementsOf(serverSettings);
  }

  @Test
  void settingsReferenceMatchesCatalog() throws IOException {
    String page = Files.readString(REFERENCE);
    for (Section section : SECTIONS) {
      String marker = "<!-- generated: " + section.title() + " -->";
      assertThat(page).contains(marker);
      int begin = page.indexOf(marker) + marker.length();
      int end = page.indexOf("<!-- end generated -->", begin);
      page = page.substring(0, begin) + "\n\n" + table(section) + "\n" + page.substring(end);
    }
    assertCurrent(REFERENCE, page);
  }

  @Test
  void exampleFileMatchesTheCatalog() throws IOException {
    StringBuilder example =
        new StringBuilder(
            """
            # Failover Dashboard settings. Uncomment a line to set it. Environment variables override this file.
            # Passwords and keys can be read from files: FAILOVER_DB_PASSWORD_FILE=/run/secrets/database
            """);
    for (Section section : SECTIONS) {
      example.append("\n## ").append(section.title()).append('\n');
      for (Setting setting : section.settings()) {
        String values = values(setting).isEmpty() ? "" : "# Values: " + values(setting) + "\n";
        example.append(
            "\n# %s\n%s# Default: %s\n#%s=\n"
                .formatted(setting.description(), values, defaultValue(setting), setting.variable())
                .replace("`", ""));
      }
    }
    assertCurrent(EXAMPLE, example.toString());
  }

  private static String table(Section section) {
    StringBuilder table =
        new StringBuilder("| Variable | Default | Values | Description |\n|---|---|---|---|\n");
    for (Setting setting : section.settings()) {
      table.append(
          "| `%s` | %s | %s | %s |\n"
              .formatted(
                  setting.variable(),
                  // Separate code spans let a long list wrap.
                  defaultValue(setting).replace(",", "`, `"),
                  values(setting),
                  setting.description()));
    }
    return table.toString();
  }

  private static String defaultValue(Setting setting) {
    String defaultText = setting.defaultText().replaceAll("^<|>$", "");
    return setting
        .text(null)
        .map(value -> "`" + value + "`")
        .orElse(defaultText.isEmpty() ? "none" : defaultText);
  }

  /** Shortens the phrase of the error message, and removes the name of the current user. */
  private static String values(Setting setting) {
    return setting
        .type()
        .expected()
        .replaceFirst("^a file that .*", "a readable file")
        .replaceFirst("^a whole number from (\\d+) to " + Integer.MAX_VALUE, "$1 or more")
        .replaceFirst("^(text$|one of |a (whole number|port|duration) from )", "");
  }

  private static void assertCurrent(Path file, String expected) throws IOException {
    if (Boolean.getBoolean("docs.write")) {
      Files.writeString(file, expected);
    }
    assertThat(Files.readString(file)).as("regenerate with -Ddocs.write=true").isEqualTo(expected);
  }
}
