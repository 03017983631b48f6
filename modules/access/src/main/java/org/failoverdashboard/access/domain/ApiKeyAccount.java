package org.failoverdashboard.access.domain;

import java.nio.ByteBuffer;
import java.security.MessageDigest;
import java.time.Instant;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.stream.Stream;
import org.failoverdashboard.access.api.ApiKey;
import org.failoverdashboard.access.api.Identity;
import org.failoverdashboard.access.api.RoleGrant;
import org.jspecify.annotations.Nullable;

/**
 * The in-memory form of an API key, including its secret hashes.
 *
 * @param previous the secret before the last rotation; null if there is none
 */
public record ApiKeyAccount(
    ApiKey key, List<RoleGrant> grants, Secret secret, @Nullable Secret previous, long version) {

  /**
   * The stored form of a secret.
   *
   * @param until when it expires
   */
  public record Secret(String prefix, byte[] hash, Instant until) {
    /** Compares in constant time. */
    boolean matches(ApiKeySecret presentedSecret) {
      return MessageDigest.isEqual(hash, presentedSecret.hash());
    }

    /** Returns a value that differs for each secret. */
    private long stamp() {
      return ByteBuffer.wrap(hash).getLong();
    }

    @Override
    public boolean equals(@Nullable Object other) {
      return other instanceof Secret otherSecret
          && prefix.equals(otherSecret.prefix)
          && MessageDigest.isEqual(hash, otherSecret.hash)
          && until.equals(otherSecret.until);
    }

    @Override
    public int hashCode() {
      return Objects.hash(prefix, until);
    }

    @Override
    public String toString() {
      return prefix;
    }
  }

  public ApiKeyAccount {
    grants = List.copyOf(grants);
  }

  /** Returns the key's identity, or empty if the secret does not match or has expired. */
  public Optional<Identity> authenticate(ApiKeySecret presentedSecret, Instant now) {
    return validSecrets(now)
        .filter(candidate -> candidate.matches(presentedSecret))
        .findFirst()
        .map(this::identity);
  }

  /** Returns one identity for each valid secret. */
  public Stream<Identity> validIdentities(Instant now) {
    return validSecrets(now).map(this::identity);
  }

  private Stream<Secret> validSecrets(Instant now) {
    return Stream.of(secret, previous)
        .flatMap(Stream::ofNullable)
        .filter(candidate -> now.isBefore(candidate.until()) && now.isBefore(key.expiresAt()));
  }

  private Identity identity(Secret matchedSecret) {
    return Identity.key(key.name(), grants, matchedSecret.stamp(), matchedSecret.until());
  }
}
