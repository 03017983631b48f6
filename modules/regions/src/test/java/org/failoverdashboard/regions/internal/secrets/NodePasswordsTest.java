package org.failoverdashboard.regions.internal.secrets;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.SecureRandom;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.UUID;
import org.failoverdashboard.common.secrets.MissingSecretException;
import org.failoverdashboard.regions.api.inventory.NodeId;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class NodePasswordsTest {
  private static final NodeId NODE = new NodeId(new UUID(0, 1));
  private static final String KEY = "MDEyMzQ1Njc4OTAxMjM0NTY3ODkwMTIzNDU2Nzg5MDE=";

  private final RotatingSecretCipher cipher =
      new RotatingSecretCipher(Optional.of(KEY), Optional.empty(), new SecureRandom());
  private @TempDir Path directory = Path.of("");
  private NodePasswords passwords = passwordsWithDirectory(Optional.empty());

  @BeforeEach
  void setUp() {
    passwords = passwordsWithDirectory(Optional.of(directory));
  }

  private NodePasswords passwordsWithDirectory(Optional<Path> files) {
    return new NodePasswords(cipher, Map.of("PW", "from-env")::get, new SecretFiles(files));
  }

  @Test
  void readsPasswordFromEnvironmentVariable() {
    assertThat(passwords.resolve("env:PW")).isEqualTo("from-env");
  }

  @Test
  void readsPasswordFromFirstLineOfFile() throws IOException {
    Path file = Files.writeString(directory.resolve("pw"), "from-file\nrest\n");

    assertThat(passwords.resolve("file:" + file)).isEqualTo("from-file");
    assertThat(passwords.refusal("file:" + file)).isEmpty();
  }

  @Test
  void ignoresByteOrderMarkInPasswordFile() throws IOException {
    Path file = Files.writeString(directory.resolve("pw"), "\uFEFFfrom-file\r\n");

    assertThat(passwords.resolve("file:" + file)).isEqualTo("from-file");
  }

  @Test
  void followsSymlinkWithinDirectory() throws IOException {
    Path version = Files.createDirectory(directory.resolve("..2026_11_30"));
    Files.writeString(version.resolve("pw"), "from-file\n");
    Path data = Files.createSymbolicLink(directory.resolve("..data"), version.getFileName());
    Path link = Files.createSymbolicLink(directory.resolve("pw"), data.getFileName().resolve("pw"));

    assertThat(passwords.resolve("file:" + link)).isEqualTo("from-file");
  }

  @Test
  void rejectsFileOutsideDirectory(@TempDir Path otherDirectory) throws IOException {
    Path outsideFile = Files.writeString(otherDirectory.resolve("pw"), "of another user\n");
    Path link = Files.createSymbolicLink(directory.resolve("link"), outsideFile);
    Path siblingFile = Path.of(directory + "-more").resolve("pw");

    for (Path path :
        List.of(
            outsideFile,
            siblingFile,
            directory,
            directory.resolve("..").resolve(otherDirectory.getFileName()).resolve("pw"))) {
      assertThat(passwords.refusal("file:" + path)).as("%s", path).isPresent();
      assertThatThrownBy(() -> passwords.resolve("file:" + path))
          .isInstanceOf(MissingSecretException.class)
          .hasMessageContaining("must be below " + directory);
    }
    assertThatThrownBy(() -> passwords.resolve("file:" + link))
        .isInstanceOf(MissingSecretException.class)
        .hasMessageContaining("links to a file outside");
  }

  @Test
  void rejectsFileReferenceWhenNoDirectoryIsConfigured() throws IOException {
    Path file = Files.writeString(directory.resolve("pw"), "from-file\n");
    NodePasswords withoutDirectory = passwordsWithDirectory(Optional.empty());

    assertThat(withoutDirectory.refusal("env:PW")).isEmpty();
    assertThat(withoutDirectory.refusal("file:" + file)).isPresent();
    assertThatThrownBy(() -> withoutDirectory.resolve("file:" + file))
        .isInstanceOf(MissingSecretException.class)
        .hasMessageContaining("FAILOVER_SECRETS_DIRECTORY");
  }

  @Test
  void errorNamesUnresolvablePasswordReference() {
    assertThatThrownBy(() -> passwords.resolve("env:ABSENT"))
        .isInstanceOf(MissingSecretException.class)
        .hasMessageContaining("ABSENT is not set");
    assertThatThrownBy(() -> passwords.resolve("file:" + directory.resolve("absent")))
        .isInstanceOf(MissingSecretException.class)
        .hasMessageContaining("cannot be read");
  }

  @Test
  void rejectsPasswordReferenceToDashboardSettings() {
    assertThatThrownBy(() -> passwords.resolve("env:FAILOVER_SECRET_KEY"))
        .isInstanceOf(MissingSecretException.class);
  }

  @Test
  void decryptsAndComparesStoredPassword() {
    byte[] encrypted = cipher.encrypt(NODE.value(), "stored");
    StoredNodeCredentials credentials = new StoredNodeCredentials("u", "db", null, encrypted);
    assertThat(passwords.of(NODE, credentials)).isEqualTo("stored");
    assertThat(passwords.isStored(NODE, credentials, "stored")).isTrue();
    assertThat(passwords.isStored(NODE, credentials, "other")).isFalse();
  }

  @Test
  void encryptionRequiresKey() {
    RotatingSecretCipher keylessCipher =
        new RotatingSecretCipher(Optional.empty(), Optional.empty(), new SecureRandom());
    assertThatThrownBy(() -> keylessCipher.encrypt(NODE.value(), "p"))
        .isInstanceOf(MissingSecretException.class)
        .hasMessageContaining("openssl rand -base64 32");
  }
}
