package org.failoverdashboard.access.internal;

import jakarta.persistence.Column;
import jakarta.persistence.Entity;
import jakarta.persistence.Id;
import jakarta.persistence.Table;
import jakarta.persistence.Version;
import java.time.Instant;
import java.util.List;
import java.util.UUID;
import org.failoverdashboard.access.api.ApiKey;
import org.failoverdashboard.access.api.RoleGrant;
import org.failoverdashboard.access.domain.ApiKeyAccount;
import org.failoverdashboard.access.domain.ApiKeySecret;
import org.jspecify.annotations.Nullable;

/** A row of {@code api_key}. */
@Entity
@Table(name = "api_key")
public class ApiKeyEntity {
  @Id private UUID id = new UUID(0, 0);
  private String name = "";
  private String prefix = "";

  @Column(name = "key_hash")
  private byte[] hash = {};

  @Column(name = "previous_prefix")
  private @Nullable String previousPrefix;

  @Column(name = "previous_hash")
  private byte @Nullable [] previousHash;

  @Column(name = "previous_until")
  private @Nullable Instant previousUntil;

  private String grants = "";

  @Column(name = "created_at")
  private Instant createdAt = Instant.EPOCH;

  @Column(name = "created_by")
  private String createdBy = "";

  @Column(name = "expires_at")
  private Instant expiresAt = Instant.EPOCH;

  @Column(name = "used_at")
  private @Nullable Instant usedAt;

  @Version private long version;

  protected ApiKeyEntity() {}

  ApiKeyEntity(
      UUID id,
      String name,
      ApiKeySecret secret,
      List<RoleGrant> grants,
      Instant createdAt,
      String createdBy,
      Instant expiresAt) {
    this.id = id;
    this.name = name;
    this.prefix = secret.prefix();
    this.hash = secret.hash();
    this.grants = RoleGrant.formatAll(grants);
    this.createdAt = createdAt;
    this.createdBy = createdBy;
    this.expiresAt = expiresAt;
  }

  String name() {
    return name;
  }

  List<RoleGrant> grants() {
    return RoleGrant.parseAll(grants);
  }

  void assignGrants(List<RoleGrant> newGrants) {
    grants = RoleGrant.formatAll(newGrants);
  }

  /**
   * @param oldSecretExpiry when the current secret expires
   */
  void rotate(ApiKeySecret secret, Instant oldSecretExpiry) {
    previousPrefix = prefix;
    previousHash = hash;
    previousUntil = oldSecretExpiry;
    prefix = secret.prefix();
    hash = secret.hash();
  }

  ApiKeyAccount toAccount() {
    List<RoleGrant> parsedGrants = grants();
    ApiKeyAccount.Secret previous =
        previousPrefix == null || previousHash == null || previousUntil == null
            ? null
            : new ApiKeyAccount.Secret(previousPrefix, previousHash, previousUntil);
    ApiKey key =
        new ApiKey(
            id,
            name,
            prefix,
            parsedGrants.stream().map(RoleGrant::format).toList(),
            createdAt,
            createdBy,
            expiresAt,
            usedAt);
    return new ApiKeyAccount(
        key, parsedGrants, new ApiKeyAccount.Secret(prefix, hash, expiresAt), previous, version);
  }
}
