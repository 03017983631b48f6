package org.failoverdashboard.web.https;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.security.KeyStore;
import java.security.cert.X509Certificate;
import org.failoverdashboard.embedded.CertificateAuthority;
import org.failoverdashboard.embedded.CertificateAuthority.ServerCertificate;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

@TestInstance(TestInstance.Lifecycle.PER_CLASS)
class CertificateFilesTest {
  private Path directory;
  private ServerCertificate first;
  private ServerCertificate second;
  private CertificateFiles files;

  @BeforeAll
  void sign(@TempDir Path temporary) {
    directory = temporary;
    CertificateAuthority authority = CertificateAuthority.in(directory.resolve("authority"));
    first = authority.sign("first", "dns:localhost");
    second = authority.sign("second", "dns:localhost");
  }

  @BeforeEach
  void show(@TempDir Path stored) throws IOException {
    lay(first.certificates(), "shown.pem");
    lay(first.key(), "shown.key");
    files =
        new CertificateFiles(
            directory.resolve("shown.pem"),
            directory.resolve("shown.key"),
            stored.resolve("made/key.p12"),
            "a password");
  }

  @Test
  void theKeyStoreFollowsTheFiles() throws IOException {
    assertThat(files.updateKeyStore()).isTrue();
    assertThat(files.updateKeyStore()).as("nothing changed").isFalse();

    lay(second.certificates(), "shown.pem");
    lay(second.key(), "shown.key");

    assertThat(files.updateKeyStore()).isTrue();
    assertThat(files.updateKeyStore()).isFalse();
    assertThat(files.toString()).doesNotContain("a password");
  }

  @Test
  void anExternallyWrittenKeyStoreIsReplaced() throws IOException {
    files.updateKeyStore();
    Files.writeString(files.store(), "nonsense");

    assertThat(files.updateKeyStore()).isTrue();
  }

  @Test
  void aKeyStoreThatWasReplacedCanBeShownAgain() throws IOException {
    files.updateKeyStore();
    var before = Files.getLastModifiedTime(files.store());

    files.touch();

    assertThat(Files.getLastModifiedTime(files.store())).isGreaterThan(before);
    assertThat(files.updateKeyStore()).as("nothing changed").isFalse();
  }

  /**
   * Keys by {@code openssl ecparam -genkey} and {@code openssl genrsa -traditional}, as
   * cert-manager writes them too; the authority's certificate stands before the server's.
   */
  @ParameterizedTest
  @ValueSource(strings = {"ec", "rsa"})
  void whatOpensslWritesIsTaken(String kind) throws Exception {
    Path given = Path.of("src/test/resources/https");
    lay(given.resolve(kind + ".pem"), "shown.pem");
    lay(given.resolve(kind + ".key"), "shown.key");

    assertThat(files.updateKeyStore()).isTrue();

    KeyStore shown = KeyStore.getInstance(files.store().toFile(), "a password".toCharArray());
    assertThat(shown.getCertificateChain("default"))
        .extracting(each -> ((X509Certificate) each).getSubjectX500Principal().getName())
        .containsExactly("CN=" + kind + ".example.com", "CN=Authority");

    String both =
        Files.readString(given.resolve(kind + ".key"))
            + Files.readString(given.resolve(kind + ".pem"));
    Files.writeString(directory.resolve("shown.pem"), both);
    Files.writeString(directory.resolve("shown.key"), both);
    assertThat(files.updateKeyStore()).as("the same in one file").isFalse();
  }

  @Test
  void invalidFilesAreReportedAndTheKeyStoreIsKept() throws IOException {
    files.updateKeyStore();
    byte[] before = Files.readAllBytes(files.store());

    lay(second.certificates(), "shown.pem");
    refused("does not match any certificate");
    lay(second.key(), "shown.pem");
    refused("PEM certificate");
    Files.delete(directory.resolve("shown.pem"));
    refused("shown.pem cannot be read");
    Files.writeString(directory.resolve("shown.key"), "-----BEGIN RSA PRIVATE KEY-----\n");
    refused("openssl pkcs8 -topk8");

    assertThat(Files.readAllBytes(files.store())).isEqualTo(before);
  }

  private void refused(String why) {
    assertThatThrownBy(files::updateKeyStore)
        .isInstanceOf(IOException.class)
        .hasMessageContaining(why);
  }

  private void lay(Path file, String name) throws IOException {
    Files.copy(file, directory.resolve(name), StandardCopyOption.REPLACE_EXISTING);
  }
}
