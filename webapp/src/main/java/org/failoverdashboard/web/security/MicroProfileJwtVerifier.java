package org.failoverdashboard.web.security;

import com.ibm.websphere.security.jwt.InvalidConsumerException;
import com.ibm.websphere.security.jwt.InvalidTokenException;
import com.ibm.websphere.security.jwt.JwtConsumer;
import jakarta.enterprise.context.ApplicationScoped;
import java.time.Duration;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;
import java.util.function.Predicate;

/**
 * Verifies bearer tokens with Liberty's MicroProfile JWT feature, as configured by the {@code
 * mpJwt} element in {@code liberty-config/microprofile.xml}. Liberty does not run that feature by
 * itself for an application with its own authentication mechanism, so this class calls it (ADR 17).
 */
@ApplicationScoped
public class MicroProfileJwtVerifier {
  /**
   * Half of the request threads in {@code liberty-config/http.xml}. Liberty blocks all callers
   * while it fetches a new key from this instance, and that request needs a free thread. {@link
   * JwtKeyPreloader} makes that rare.
   */
  static final int MAX_CONCURRENT = 16;

  private static final String CONFIGURATION_ID = "defaultMpJwt";
  private static final System.Logger LOG =
      System.getLogger(MicroProfileJwtVerifier.class.getName());

  /** The outcome of a verification. {@code BUSY} means that the token was not checked. */
  enum Result {
    VALID,
    INVALID,
    BUSY
  }

  private final Semaphore verificationPermits = new Semaphore(MAX_CONCURRENT, true);
  private final Predicate<String> tokenValidator;
  private final Duration maxWait;

  public MicroProfileJwtVerifier() {
    this(MicroProfileJwtVerifier::acceptedByLiberty, Duration.ofSeconds(1));
  }

  MicroProfileJwtVerifier(Predicate<String> tokenValidator, Duration maxWait) {
    this.tokenValidator = tokenValidator;
    this.maxWait = maxWait;
  }

  /**
   * Checks the signature, issuer, audience, expiry and age of a token.
   *
   * @param token must have passed {@link AccessTokens}: Liberty logs a token with a bad signature
   *     in full, and fetches the keys again for every unknown key id
   */
  Result verify(String token) {
    try {
      if (!verificationPermits.tryAcquire(maxWait.toMillis(), TimeUnit.MILLISECONDS)) {
        return Result.BUSY;
      }
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
      return Result.BUSY;
    }
    try {
      return tokenValidator.test(token) ? Result.VALID : Result.INVALID;
    } finally {
      verificationPermits.release();
    }
  }

  private static boolean acceptedByLiberty(String token) {
    try {
      return JwtConsumer.create(CONFIGURATION_ID).createJwt(token) != null;
    } catch (InvalidTokenException | InvalidConsumerException e) {
      LOG.log(
          System.Logger.Level.WARNING,
          "MicroProfile JWT rejected a token with a valid signature. If the signing key is"
              + " missing, check that this instance can connect to its own HTTP port. Reason: {0}",
          e.getMessage());
      return false;
    }
  }
}
