package org.failoverdashboard.access.api;

import java.time.Duration;
import java.util.List;
import java.util.UUID;
import org.failoverdashboard.common.errors.InvalidInputException;
import org.failoverdashboard.common.events.Actor;
import org.failoverdashboard.regions.api.errors.NotInInventoryException;

/**
 * Creates, rotates and revokes API keys. Each change is recorded as an event and applies
 * immediately on this instance, and within two seconds on the others. Changes require the control
 * database.
 */
public interface ApiKeyService {
  /** The longest time that an old secret may stay valid after a rotation. */
  Duration MAX_OVERLAP = Duration.ofDays(1);

  /** Returns all keys, sorted by name. */
  List<ApiKey> all();

  /**
   * @throws InvalidInputException naming each field that is wrong
   */
  NewApiKey create(ApiKeyForm form, Actor actor);

  /**
   * Generates a new secret for a key.
   *
   * @param overlap how long the current secret stays valid, up to {@link #MAX_OVERLAP}
   * @throws NotInInventoryException if the key does not exist
   */
  NewApiKey rotate(UUID id, Duration overlap, Actor actor);

  /**
   * @throws NotInInventoryException when there is no such key
   */
  void revoke(UUID id, Actor actor);
}
