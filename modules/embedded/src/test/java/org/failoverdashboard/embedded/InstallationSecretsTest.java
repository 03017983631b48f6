package org.failoverdashboard.embedded;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.time.Duration;
import java.time.Instant;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class InstallationSecretsTest {
  private static final Instant NOW = Instant.parse("2026-11-30T12:00:00Z");

  @TempDir Path directory;

  @Test
  void keysFromAMemberWithOutdatedPasswordsDoNotUndoARotation() {
    InstallationSecrets outdated = InstallationSecrets.withNewKey(directory);
    InstallationSecrets pending = outdated.withNextPassword();
    InstallationSecrets rotated = pending.withControlPassword(pending.newestPassword());
    rotated.saveIn(directory);

    assertThat(InstallationSecrets.update(directory, it -> it.merge(outdated))).isEqualTo(rotated);
    assertThat(rotated.metricsPassword()).isEqualTo(outdated.metricsPassword());
    assertThat(rotated.metricsPassword()).isNotEqualTo(outdated.passwordOf("metrics"));
  }

  @Test
  void metricsPasswordDoesNotDeriveFromAPasswordThatWasLogged() throws Exception {
    String before = writeEarlierSecrets("logged", "").metricsPassword();
    String after = writeEarlierSecrets("new", "000000.logged\\n000001.new").metricsPassword();

    assertThat(after)
        .isEqualTo(before)
        .isNotEqualTo(InstallationSecrets.derive("logged", "metrics"));
  }

  @Test
  void metricsPasswordThatWasNeverExposedSurvivesTheUpgradeAndARotation() throws Exception {
    writeEarlierSecrets("first", "000000.first");

    InstallationSecrets.update(directory, InstallationSecrets::withNextPassword);

    assertThat(InstallationSecrets.in(directory).metricsPassword())
        .isEqualTo(InstallationSecrets.derive("first", "metrics"));
  }

  private InstallationSecrets writeEarlierSecrets(String password, String history)
      throws Exception {
    Files.writeString(
        directory.resolve("secrets.properties"),
        """
        admin.password=admin
        secret.key=key
        redis.password=redis
        control.password=%s
        control.password.history=%s
        """
            .formatted(password, history));
    return InstallationSecrets.in(directory);
  }

  @Test
  void keepsPreviousKeyWhileRotationIsUnfinished() {
    InstallationSecrets rotatingSecrets = InstallationSecrets.withNewKey(directory);

    assertThat(InstallationSecrets.loadForStartup(directory, NOW)).isEqualTo(rotatingSecrets);
    assertThat(rotatingSecrets.previousKey()).isNotNull();
  }

  @Test
  void discardsReplacedKeyAfterItsSessionsExpire() throws Exception {
    InstallationSecrets rotatingSecrets = InstallationSecrets.withNewKey(directory);
    InstallationSecrets.keyReplaced(directory, NOW);

    assertThat(
            InstallationSecrets.loadForStartup(directory, NOW.plus(Duration.ofHours(12)))
                .previousKey())
        .isEqualTo(rotatingSecrets.previousKey());
    InstallationSecrets laterSecrets =
        InstallationSecrets.loadForStartup(directory, NOW.plus(Duration.ofHours(25)));
    assertThat(laterSecrets.previousKey()).isNull();
    assertThat(laterSecrets.secretKey()).isEqualTo(rotatingSecrets.secretKey());
    assertThat(laterSecrets.adminPassword()).isEqualTo(rotatingSecrets.adminPassword());
    assertThat(Files.readString(directory.resolve("secrets.properties")))
        .doesNotContain(String.valueOf(rotatingSecrets.previousKey()), "secret.key.previous");
  }

  @Test
  void reportsInvalidTimestampWithFileName() throws Exception {
    InstallationSecrets.in(directory);
    Files.writeString(
        directory.resolve("secrets.properties"),
        "secret.key.replaced=yesterday\n",
        StandardOpenOption.APPEND);

    assertThatThrownBy(() -> InstallationSecrets.in(directory))
        .isInstanceOf(UncheckedIOException.class)
        .hasStackTraceContaining("has an invalid timestamp in secret.key.replaced: yesterday");
  }
}
