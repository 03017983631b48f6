package org.failoverdashboard.access.internal.sessions;

import jakarta.inject.Inject;
import java.time.Instant;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.UUID;
import java.util.function.Function;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.failoverdashboard.access.api.TokenSigningKey;
import org.failoverdashboard.access.api.TokenSigningKeys;
import org.failoverdashboard.access.domain.SigningKeyRotation;
import org.failoverdashboard.common.SingletonBean;
import org.failoverdashboard.common.settings.Setting;
import org.failoverdashboard.common.time.IdGenerator;
import org.failoverdashboard.common.time.Time;

/**
 * Caches and rotates the token signing keys in the control database. Until they can be read, the
 * instance signs with an in-memory key whose tokens only this process accepts.
 */
@SingletonBean
public final class SharedSigningKeys implements TokenSigningKeys {
  private static final System.Logger LOG = System.getLogger(SharedSigningKeys.class.getName());

  /** Storage for signing keys. All methods throw while the storage is unavailable. */
  interface Store {
    List<SigningKeyEntity> all();

    /**
     * Passes the stored keys to the function and adds its result, under a lock shared by all
     * instances.
     */
    void add(Function<List<SigningKeyEntity>, Optional<SigningKeyEntity>> nextKeyFactory);

    void remove(Set<UUID> ids);
  }

  private final boolean sharingEnabled;
  private final Store store;
  private final SigningKeyCipher cipher;
  private final IdGenerator idGenerator;
  private final Time time;
  private final TokenSigningKey localKey;
  private volatile List<TokenSigningKey> sharedKeys = List.of();
  private volatile Instant localKeyValidUntil = Instant.EPOCH;

  /**
   * @param secretKey without one, the keys cannot be encrypted and are not shared
   */
  @Inject
  SharedSigningKeys(
      @Setting.Value(Setting.SECRET_KEY) Optional<String> secretKey,
      Store store,
      SigningKeyCipher cipher,
      IdGenerator idGenerator,
      Time time) {
    this.sharingEnabled = secretKey.isPresent();
    this.store = store;
    this.cipher = cipher;
    this.idGenerator = idGenerator;
    this.time = time;
    this.localKey =
        new TokenSigningKey(idGenerator.next(), SigningKeyCipher.generateKeyPair(), Instant.EPOCH);
  }

  /** Reloads the keys and adds the next one when it is due. Keeps the cached keys on failure. */
  public synchronized void refresh() {
    if (!sharingEnabled) {
      return;
    }
    try {
      Instant now = time.now();
      List<TokenSigningKey> storedKeys = decryptKeys(store.all());
      if (SigningKeyRotation.nextKeyStart(storedKeys, now).isPresent()) {
        store.add(rows ->
            SigningKeyRotation.nextKeyStart(decryptKeys(rows), now).map(this::createEncryptedKey));
        storedKeys = decryptKeys(store.all());
      }
      sharedKeys = SigningKeyRotation.accepted(storedKeys, now);
      deleteExpiredKeys(storedKeys);
    } catch (RuntimeException e) {
      LOG.log(System.Logger.Level.DEBUG, "Cannot read the token signing keys", e);
    }
  }

  private SigningKeyEntity createEncryptedKey(Instant signsFrom) {
    return cipher.encrypt(
        new TokenSigningKey(idGenerator.next(), SigningKeyCipher.generateKeyPair(), signsFrom));
  }

  private void deleteExpiredKeys(List<TokenSigningKey> storedKeys) {
    Set<UUID> expiredIds =
        storedKeys.stream().map(TokenSigningKey::id).collect(Collectors.toCollection(HashSet::new));
    sharedKeys.forEach(key -> expiredIds.remove(key.id()));
    if (!expiredIds.isEmpty()) {
      store.remove(expiredIds);
    }
  }

  /** A pair that is known already is not decrypted again. */
  private List<TokenSigningKey> decryptKeys(List<SigningKeyEntity> rows) {
    return rows.stream()
        .flatMap(row -> findCachedKey(row).or(() -> cipher.decrypt(row)).stream())
        .toList();
  }

  private Optional<TokenSigningKey> findCachedKey(SigningKeyEntity row) {
    return sharedKeys.stream()
        .filter(key -> key.id().equals(row.id()) && key.signsFrom().equals(row.signsFrom()))
        .findFirst();
  }

  @Override
  public TokenSigningKey signer() {
    Instant now = time.now();
    return SigningKeyRotation.signer(sharedKeys, now)
        .orElseGet(() -> {
          localKeyValidUntil = now.plus(TOKEN_LIFETIME).plus(CLOCK_SKEW);
          return localKey;
        });
  }

  @Override
  public List<TokenSigningKey> accepted() {
    Instant now = time.now();
    Stream<TokenSigningKey> localKeys =
        now.isBefore(localKeyValidUntil) ? Stream.of(localKey) : Stream.empty();
    return Stream.concat(SigningKeyRotation.accepted(sharedKeys, now).stream(), localKeys).toList();
  }
}
