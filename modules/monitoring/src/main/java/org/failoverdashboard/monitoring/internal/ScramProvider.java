package org.failoverdashboard.monitoring.internal;

import java.security.InvalidKeyException;
import java.security.NoSuchAlgorithmException;
import java.security.Provider;
import java.security.Security;
import java.security.spec.InvalidKeySpecException;
import java.security.spec.KeySpec;
import java.util.List;
import java.util.Map;
import javax.crypto.SecretKey;
import javax.crypto.SecretKeyFactory;
import javax.crypto.SecretKeyFactorySpi;
import javax.crypto.spec.PBEKeySpec;

/**
 * A security provider that routes PBKDF2 key derivation through {@link SaltedPasswordCache},
 * because the JDBC driver has no hook for a cache.
 */
final class ScramProvider extends Provider {
  private static final long serialVersionUID = 1;
  private static final String PROVIDER_NAME = "failover-dashboard";
  private static final String SERVICE_TYPE = "SecretKeyFactory";
  private static final String ALGORITHM = "PBKDF2WithHmacSHA256";

  private ScramProvider(Provider platformProvider) {
    super(PROVIDER_NAME, "1", "Caches the salted passwords of monitored servers");
    putService(
        new Service(
            this, SERVICE_TYPE, ALGORITHM, Derivation.class.getName(), List.of(), Map.of()) {
          @Override
          public Object newInstance(Object parameter) throws NoSuchAlgorithmException {
            return new Derivation(SecretKeyFactory.getInstance(ALGORITHM, platformProvider));
          }
        });
  }

  /** Installs the provider for the whole JVM. Idempotent. */
  static void install() {
    try {
      if (Security.getProvider(PROVIDER_NAME) == null) {
        Provider platformProvider = SecretKeyFactory.getInstance(ALGORITHM).getProvider();
        Security.insertProviderAt(new ScramProvider(platformProvider), 1);
      }
    } catch (NoSuchAlgorithmException unexpected) {
      throw new IllegalStateException(
          "This Java runtime does not support " + ALGORITHM + ".", unexpected);
    }
  }

  static void uninstall() {
    Security.removeProvider(PROVIDER_NAME);
  }

  private static final class Derivation extends SecretKeyFactorySpi {
    private final SecretKeyFactory factory;

    Derivation(SecretKeyFactory factory) {
      this.factory = factory;
    }

    @Override
    protected SecretKey engineGenerateSecret(KeySpec spec) throws InvalidKeySpecException {
      return spec instanceof PBEKeySpec keySpec
          ? SaltedPasswordCache.key(keySpec, factory::generateSecret)
          : factory.generateSecret(spec);
    }

    @Override
    protected KeySpec engineGetKeySpec(SecretKey key, Class<?> type)
        throws InvalidKeySpecException {
      return factory.getKeySpec(key, type);
    }

    @Override
    protected SecretKey engineTranslateKey(SecretKey key) throws InvalidKeyException {
      return factory.translateKey(key);
    }
  }
}
