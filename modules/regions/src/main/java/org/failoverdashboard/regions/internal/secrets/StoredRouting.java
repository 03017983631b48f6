package org.failoverdashboard.regions.internal.secrets;

import com.fasterxml.jackson.core.JsonProcessingException;
import com.fasterxml.jackson.core.type.TypeReference;
import com.fasterxml.jackson.databind.json.JsonMapper;
import java.nio.ByteBuffer;
import java.util.HashMap;
import java.util.Map;
import java.util.TreeMap;
import java.util.UUID;
import org.failoverdashboard.common.secrets.MissingSecretException;
import org.failoverdashboard.common.secrets.SecretCipher;
import org.failoverdashboard.regions.domain.DeclaredRouting;
import org.failoverdashboard.regions.domain.PasswordSource;
import org.jspecify.annotations.Nullable;

/**
 * A cluster's stored poolers and DNS names.
 *
 * @param encrypted a JSON object with all their secrets by id; null if there are none
 */
public record StoredRouting(
    UUID cluster, DeclaredRouting declared, @Nullable ByteBuffer encrypted) {
  private static final JsonMapper JSON = new JsonMapper();

  /** Treats resubmitted, identical secrets as unchanged. */
  public DeclaredRouting withoutKnownSecrets(DeclaredRouting submitted, SecretCipher cipher) {
    Map<String, PasswordSource> secrets = new HashMap<>(submitted.secrets());
    decryptAll(cipher)
        .forEach((id, value) ->
            secrets.replace(id, new PasswordSource.Plain(value), new PasswordSource.Stored()));
    return new DeclaredRouting(submitted.routing(), secrets);
  }

  /** Returns the ciphertext to store with a new declaration. */
  public byte @Nullable [] encryptFor(DeclaredRouting next, SecretCipher cipher) {
    if (next.secrets().equals(declared.secrets())) {
      return encrypted == null ? null : toBytes(encrypted);
    }
    Map<String, String> values = new TreeMap<>(decryptAll(cipher));
    values.keySet().removeIf(id -> !(next.secrets().get(id) instanceof PasswordSource.Stored));
    next.secrets()
        .forEach((id, secret) -> {
          if (secret instanceof PasswordSource.Plain(String plaintext)) {
            values.put(id, plaintext);
          }
        });
    return values.isEmpty() ? null : cipher.encrypt(cluster, JSON.valueToTree(values).toString());
  }

  String decrypt(String id, SecretCipher cipher) {
    String plaintext = decryptAll(cipher).get(id);
    if (plaintext == null) {
      throw new MissingSecretException(
          "the stored secret cannot be decrypted; check FAILOVER_SECRET_KEY, or enter the secret again");
    }
    return plaintext;
  }

  /** Returns no secrets if the key has changed, so that users can enter them again. */
  private Map<String, String> decryptAll(SecretCipher cipher) {
    try {
      return encrypted == null
          ? Map.of()
          : JSON.readValue(cipher.decrypt(cluster, toBytes(encrypted)), new TypeReference<>() {});
    } catch (MissingSecretException | JsonProcessingException decryptFailure) {
      return Map.of();
    }
  }

  private static byte[] toBytes(ByteBuffer buffer) {
    byte[] bytes = new byte[buffer.remaining()];
    buffer.duplicate().get(bytes);
    return bytes;
  }
}
