package org.failoverdashboard.access.internal;

import jakarta.persistence.Column;
import jakarta.persistence.Entity;
import jakarta.persistence.Id;
import jakarta.persistence.Table;
import jakarta.persistence.Version;
import java.time.Instant;
import java.util.List;
import java.util.UUID;
import org.failoverdashboard.access.api.ExternalUser;
import org.failoverdashboard.access.api.RoleGrant;
import org.failoverdashboard.access.domain.UserAccount;
import org.jspecify.annotations.Nullable;

/** A row of {@code person}. */
@Entity
@Table(name = "person")
public class UserEntity {
  @Id private UUID id = new UUID(0, 0);
  private String name = "";

  @Column(name = "password_hash")
  private String passwordHash = "";

  private String grants = "";

  @Column(name = "must_change")
  private boolean mustChange;

  /** When the temporary password expires; null if it does not. */
  @Column(name = "password_ends_at")
  private @Nullable Instant passwordEndsAt;

  private boolean disabled;
  private long stamp;
  @Version private long version;

  /** The identity provider of an external user. */
  private @Nullable String issuer;

  private @Nullable String subject;

  @Column(name = "created_at")
  private Instant createdAt = Instant.EPOCH;

  @Column(name = "signed_in_at")
  private @Nullable Instant signedInAt;

  protected UserEntity() {}

  /**
   * @param id its random second half seeds the stamp, so tokens of a deleted user with the same
   *     name are invalid. JSON numbers are exact up to 53 bits.
   */
  UserEntity(UUID id, String name, String hash, List<RoleGrant> grants, Instant now) {
    this.id = id;
    this.stamp = id.getLeastSignificantBits() >>> 12;
    this.name = name;
    this.passwordHash = hash;
    this.mustChange = true;
    this.createdAt = now;
    assignGrants(grants);
  }

  /** Creates an external user, who has no password. */
  static UserEntity createExternal(UUID id, ExternalUser user, Instant now) {
    UserEntity entity = new UserEntity(id, user.name(), "", user.grants(), now);
    entity.mustChange = false;
    entity.issuer = user.issuer();
    entity.subject = user.subject();
    return entity;
  }

  /** Updates the user's id at the identity provider. */
  void updateSubject(String subject) {
    this.subject = subject;
  }

  /** Replaces the grants and returns whether they changed. */
  boolean updateGrants(List<RoleGrant> newGrants) {
    String previousGrants = grants;
    assignGrants(newGrants);
    return !grants.equals(previousGrants);
  }

  boolean isDisabled() {
    return disabled;
  }

  String name() {
    return name;
  }

  List<RoleGrant> grants() {
    return RoleGrant.parseAll(grants);
  }

  final void assignGrants(List<RoleGrant> newGrants) {
    grants = RoleGrant.formatAll(newGrants);
  }

  void setDisabled(boolean value) {
    disabled = value;
  }

  /**
   * Sets a temporary password.
   *
   * @param expiresAt when it expires; null for never
   */
  void assignTemporaryPassword(String hash, @Nullable Instant expiresAt) {
    passwordHash = hash;
    mustChange = true;
    passwordEndsAt = expiresAt;
  }

  /** Sets a password that the user chose. */
  void assignPermanentPassword(String hash) {
    passwordHash = hash;
    mustChange = false;
    passwordEndsAt = null;
  }

  void revokeAllTokens() {
    stamp++;
  }

  void recordSignIn(Instant now) {
    signedInAt = now;
  }

  UserAccount toAccount() {
    return new UserAccount(
        name,
        passwordHash,
        grants(),
        mustChange,
        disabled,
        false,
        issuer,
        stamp,
        passwordEndsAt,
        createdAt,
        signedInAt);
  }
}
