package org.failoverdashboard.web.https;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.cert.Certificate;
import java.time.Duration;
import java.util.Optional;
import org.failoverdashboard.embedded.CertificateAuthority;
import org.failoverdashboard.embedded.CertificateAuthority.ServerCertificate;
import org.failoverdashboard.fixtures.ManualTime;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class PatroniCertificateFilesTest {
  private final ManualTime time = new ManualTime();

  @TempDir private Path directory;

  @Test
  void loadsRenewedCertificateOnceBothFilesAreReplaced() throws IOException {
    CertificateAuthority authority = CertificateAuthority.in(directory);
    ServerCertificate original = authority.sign("first", "dns:localhost");
    ServerCertificate renewed = authority.sign("second", "dns:localhost");
    PatroniCertificateFiles files =
        new PatroniCertificateFiles(
            Optional.of(original.certificates().toString()),
            Optional.of(original.key().toString()),
            time);
    Certificate first = files.current().orElseThrow().getCertificate();

    Files.write(original.key(), Files.readAllBytes(renewed.key()));
    time.sleep(Duration.ofSeconds(5));
    assertThat(files.current().orElseThrow().getCertificate()).isEqualTo(first);

    Files.write(original.certificates(), Files.readAllBytes(renewed.certificates()));
    time.sleep(Duration.ofSeconds(5));
    assertThat(files.current().orElseThrow().getCertificate()).isNotEqualTo(first);
  }

  @Test
  void errorNamesSettingsWhenPrivateKeyIsMissing() throws IOException {
    Path emptyFile = Files.createFile(directory.resolve("client.pem"));

    assertThatThrownBy(
            new PatroniCertificateFiles(Optional.of(emptyFile.toString()), Optional.empty(), time)
                ::current)
        .hasMessageContainingAll(
            "FAILOVER_PATRONI_KEY_FILE", "client.pem contains no unencrypted PEM key");
  }

  @Test
  void noClientCertificateIsConfiguredByDefault() throws IOException {
    assertThat(new PatroniCertificateFiles(Optional.empty(), Optional.empty(), time).current())
        .isEmpty();
  }
}
