package org.failoverdashboard.access.internal.sessions;

import jakarta.enterprise.context.Dependent;
import jakarta.inject.Inject;
import java.security.GeneralSecurityException;
import java.security.KeyFactory;
import java.security.KeyPair;
import java.security.KeyPairGenerator;
import java.security.spec.ECGenParameterSpec;
import java.security.spec.PKCS8EncodedKeySpec;
import java.security.spec.X509EncodedKeySpec;
import java.util.Base64;
import java.util.Optional;
import java.util.UUID;
import org.failoverdashboard.access.api.TokenSigningKey;
import org.failoverdashboard.common.secrets.MissingSecretException;
import org.failoverdashboard.common.secrets.SecretCipher;

/**
 * Generates, encrypts and decrypts signing key pairs. Both halves are encrypted together, which
 * also protects the public key from tampering.
 */
@Dependent
final class SigningKeyCipher {
  private static final String KEY_ALGORITHM = "EC";
  private static final String CURVE = "secp256r1";

  private final SecretCipher secretCipher;

  @Inject
  SigningKeyCipher(SecretCipher secretCipher) {
    this.secretCipher = secretCipher;
  }

  static KeyPair generateKeyPair() {
    try {
      KeyPairGenerator generator = KeyPairGenerator.getInstance(KEY_ALGORITHM);
      generator.initialize(new ECGenParameterSpec(CURVE));
      return generator.generateKeyPair();
    } catch (GeneralSecurityException e) {
      throw new IllegalStateException("This Java runtime does not support the P-256 curve.", e);
    }
  }

  SigningKeyEntity encrypt(TokenSigningKey key) {
    Base64.Encoder base64 = Base64.getEncoder();
    String text =
        base64.encodeToString(key.pair().getPrivate().getEncoded())
            + "."
            + base64.encodeToString(key.pair().getPublic().getEncoded());
    return new SigningKeyEntity(key.id(), secretCipher.encrypt(key.id(), text), key.signsFrom());
  }

  /**
   * Decrypts a key pair. Returns empty if it was encrypted with another secret key; its tokens are
   * then rejected.
   */
  Optional<TokenSigningKey> decrypt(SigningKeyEntity row) {
    UUID id = row.id();
    try {
      return Optional.of(
          new TokenSigningKey(
              id, parseKeyPair(secretCipher.decrypt(id, row.encryptedKey())), row.signsFrom()));
    } catch (MissingSecretException e) {
      return Optional.empty();
    }
  }

  private static KeyPair parseKeyPair(String text) {
    Base64.Decoder base64 = Base64.getDecoder();
    int dotIndex = text.indexOf('.');
    try {
      KeyFactory factory = KeyFactory.getInstance(KEY_ALGORITHM);
      return new KeyPair(
          factory.generatePublic(
              new X509EncodedKeySpec(base64.decode(text.substring(dotIndex + 1)))),
          factory.generatePrivate(
              new PKCS8EncodedKeySpec(base64.decode(text.substring(0, dotIndex)))));
    } catch (GeneralSecurityException e) {
      throw new IllegalStateException("A stored signing key is not a valid key pair.", e);
    }
  }
}
