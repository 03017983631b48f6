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
  void loadsARenewalOnceBothFilesAreReplaced() throws IOException {
    CertificateAuthority authority = CertificateAuthority.in(directory);
    ServerCertificate used = authority.sign("first", "dns:localhost");
    ServerCertificate renewed = authority.sign("second", "dns:localhost");
    PatroniCertificateFiles files =
        new PatroniCertificateFiles(
            Optional.of(used.certificates().toString()), Optional.of(used.key().toString()), time);
    Certificate first = files.current().orElseThrow().getCertificate();

    Files.write(used.key(), Files.readAllBytes(renewed.key()));
    time.sleep(Duration.ofSeconds(5));
    assertThat(files.current().orElseThrow().getCertificate()).isEqualTo(first);

    Files.write(used.certificates(), Files.readAllBytes(renewed.certificates()));
    time.sleep(Duration.ofSeconds(5));
    assertThat(files.current().orElseThrow().getCertificate()).isNotEqualTo(first);
  }

  @Test
  void namesTheSettingsIfTheKeyIsMissing() throws IOException {
    Path empty = Files.createFile(directory.resolve("client.pem"));

    assertThatThrownBy(
            new PatroniCertificateFiles(Optional.of(empty.toString()), Optional.empty(), time)
                ::current)
        .hasMessageContainingAll(
            "FAILOVER_PATRONI_KEY_FILE", "client.pem contains no unencrypted PEM key");
  }

  @Test
  void isEmptyByDefault() throws IOException {
    assertThat(new PatroniCertificateFiles(Optional.empty(), Optional.empty(), time).current())
        .isEmpty();
  }
}
