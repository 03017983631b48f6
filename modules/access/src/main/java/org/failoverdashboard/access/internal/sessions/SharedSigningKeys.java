package org.failoverdashboard.access.internal.sessions;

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
import org.failoverdashboard.common.time.IdGenerator;
import org.failoverdashboard.common.time.Time;

/**
 * Caches and rotates the token signing keys in the control database. Until they can be read, the
 * instance signs with an in-memory key whose tokens only this process accepts.
 */
public final class SharedSigningKeys implements TokenSigningKeys {
  private static final System.Logger LOG = System.getLogger(SharedSigningKeys.class.getName());

  /** Storage for signing keys. All methods throw while the storage is unavailable. */
  interface Store {
    List<SigningKeyEntity> all();

    /**
     * Passes the stored keys to the function and adds its result, under a lock shared by all
     * instances.
     */
    void add(Function<List<SigningKeyEntity>, Optional<SigningKeyEntity>> another);

    void remove(Set<UUID> ids);
  }

  private final boolean sharing;
  private final Store store;
  private final SigningKeyCipher pairs;
  private final IdGenerator idGenerator;
  private final Time time;
  private final TokenSigningKey own;
  private volatile List<TokenSigningKey> shared = List.of();
  private volatile Instant ownCountsUntil = Instant.EPOCH;

  /**
   * @param sharing whether a secret key is configured to encrypt the keys
   */
  SharedSigningKeys(
      boolean sharing, Store store, SigningKeyCipher pairs, IdGenerator idGenerator, Time time) {
    this.sharing = sharing;
    this.store = store;
    this.pairs = pairs;
    this.idGenerator = idGenerator;
    this.time = time;
    this.own = new TokenSigningKey(idGenerator.next(), SigningKeyCipher.random(), Instant.EPOCH);
  }

  /** Reloads the keys and adds the next one when it is due. Keeps the cached keys on failure. */
  public synchronized void refresh() {
    if (!sharing) {
      return;
    }
    try {
      Instant now = time.now();
      List<TokenSigningKey> known = opened(store.all());
      if (SigningKeyRotation.nextKeyStart(known, now).isPresent()) {
        store.add(rows -> SigningKeyRotation.nextKeyStart(opened(rows), now).map(this::sealed));
        known = opened(store.all());
      }
      shared = SigningKeyRotation.accepted(known, now);
      forget(known);
    } catch (RuntimeException away) {
      LOG.log(System.Logger.Level.DEBUG, "Cannot read the token signing keys", away);
    }
  }

  private SigningKeyEntity sealed(Instant signsFrom) {
    return pairs.encrypt(
        new TokenSigningKey(idGenerator.next(), SigningKeyCipher.random(), signsFrom));
  }

  private void forget(List<TokenSigningKey> known) {
    Set<UUID> over =
        known.stream().map(TokenSigningKey::id).collect(Collectors.toCollection(HashSet::new));
    shared.forEach(key -> over.remove(key.id()));
    if (!over.isEmpty()) {
      store.remove(over);
    }
  }

  /** A pair that is known already is not decrypted again. */
  private List<TokenSigningKey> opened(List<SigningKeyEntity> rows) {
    return rows.stream().flatMap(row -> known(row).or(() -> pairs.decrypt(row)).stream()).toList();
  }

  private Optional<TokenSigningKey> known(SigningKeyEntity row) {
    return shared.stream()
        .filter(key -> key.id().equals(row.id()) && key.signsFrom().equals(row.signsFrom()))
        .findFirst();
  }

  @Override
  public TokenSigningKey signer() {
    Instant now = time.now();
    return SigningKeyRotation.signer(shared, now)
        .orElseGet(() -> {
          ownCountsUntil = now.plus(TOKEN_LIFE).plus(CLOCK_SKEW);
          return own;
        });
  }

  @Override
  public List<TokenSigningKey> accepted() {
    Instant now = time.now();
    Stream<TokenSigningKey> alone = now.isBefore(ownCountsUntil) ? Stream.of(own) : Stream.empty();
    return Stream.concat(SigningKeyRotation.accepted(shared, now).stream(), alone).toList();
  }
}
