package org.failoverdashboard.regions.internal.secrets;

import static java.util.Objects.requireNonNullElse;

import jakarta.enterprise.context.Dependent;
import jakarta.inject.Inject;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Optional;
import java.util.UUID;
import java.util.function.Function;
import org.failoverdashboard.common.secrets.MissingSecretException;
import org.failoverdashboard.common.secrets.SecretCipher;
import org.failoverdashboard.common.settings.Setting;
import org.failoverdashboard.regions.api.inventory.ClusterId;
import org.failoverdashboard.regions.api.inventory.NodeId;
import org.failoverdashboard.regions.api.inventory.PatroniApi;
import org.failoverdashboard.regions.domain.PasswordReference;
import org.failoverdashboard.regions.domain.PasswordSource;
import org.jspecify.annotations.Nullable;

/** Resolves node and Patroni passwords from ciphertext, environment variables or files. */
@Dependent
public final class NodePasswords {
  private final SecretCipher secretCipher;
  private final Function<String, @Nullable String> environment;
  private final SecretFiles files;

  @Inject
  public NodePasswords(
      SecretCipher secretCipher,
      @Setting.Value(Setting.SECRETS_DIRECTORY) Optional<String> directory) {
    this(secretCipher, System::getenv, new SecretFiles(directory.map(Path::of)));
  }

  public NodePasswords(
      SecretCipher secretCipher,
      Function<String, @Nullable String> environment,
      SecretFiles files) {
    this.secretCipher = secretCipher;
    this.environment = environment;
    this.files = files;
  }

  /**
   * @throws MissingSecretException if the password cannot be resolved
   */
  public String of(NodeId node, StoredNodeCredentials credentials) {
    if (credentials.encrypted() != null) {
      return secretCipher.decrypt(node.value(), credentials.encrypted());
    }
    return resolve(credentials.reference());
  }

  /**
   * Returns the Patroni settings with the password.
   *
   * @throws MissingSecretException if it cannot be decrypted
   */
  public PatroniApi of(ClusterId cluster, StoredPatroni patroni) {
    byte[] encryptedSecret = patroni.secret();
    return encryptedSecret == null
        ? patroni.api()
        : patroni.api().withSecret(secretCipher.decrypt(cluster.value(), encryptedSecret));
  }

  /**
   * Returns a pooler's password or a TSIG key; empty if none is declared.
   *
   * @throws MissingSecretException if it cannot be resolved
   */
  public String of(StoredRouting routing, String secretId) {
    PasswordSource source = routing.declared().secrets().get(secretId);
    if (source instanceof PasswordSource.Reference(String reference)) {
      return resolve(reference);
    }
    return source == null ? "" : routing.decrypt(secretId, secretCipher);
  }

  /** Whether the stored password equals this one; false if it cannot be decrypted. */
  public boolean isStored(NodeId node, StoredNodeCredentials credentials, String password) {
    return isStored(node.value(), credentials.encrypted(), password);
  }

  /** Whether the ciphertext decrypts to this password. */
  public boolean isStored(UUID context, byte @Nullable [] encrypted, @Nullable String password) {
    try {
      return encrypted != null && secretCipher.decrypt(context, encrypted).equals(password);
    } catch (MissingSecretException decryptFailure) {
      return false;
    }
  }

  /**
   * @throws MissingSecretException if the reference cannot be resolved
   */
  public String resolve(@Nullable String reference) {
    PasswordReference parsedReference =
        PasswordReference.parse(reference)
            .orElseThrow(() -> new MissingSecretException("the password reference is invalid"));
    return switch (parsedReference) {
      case PasswordReference.Variable(String variableName) -> readVariable(variableName);
      case PasswordReference.InFile(String path) -> readFirstLine(path);
    };
  }

  /** Returns why a reference is forbidden, if it is. Does not check that its target exists. */
  public Optional<String> refusal(String reference) {
    return PasswordReference.parse(reference)
        .flatMap(parsedReference ->
            parsedReference instanceof PasswordReference.InFile(String path)
                ? files.rejectionReason(path)
                : Optional.empty());
  }

  private String readVariable(String name) {
    String value = environment.apply(name);
    if (value == null || value.isEmpty()) {
      throw new MissingSecretException(
          "the environment variable " + name + " is not set for Failover Dashboard");
    }
    return value;
  }

  private String readFirstLine(String path) {
    try (var reader = Files.newBufferedReader(files.resolve(path))) {
      // Windows editors start a file with a byte-order mark.
      String firstLine = requireNonNullElse(reader.readLine(), "").replaceFirst("^\uFEFF", "");
      if (firstLine.isEmpty()) {
        throw new MissingSecretException("the file " + path + " is empty");
      }
      return firstLine;
    } catch (IOException readFailure) {
      throw new MissingSecretException(
          "the file "
              + path
              + " cannot be read by Failover Dashboard; check its path and permissions");
    }
  }
}
