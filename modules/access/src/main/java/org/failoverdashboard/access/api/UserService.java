package org.failoverdashboard.access.api;

import java.util.List;
import java.util.Optional;
import org.failoverdashboard.common.errors.InvalidInputException;
import org.failoverdashboard.common.events.Actor;
import org.failoverdashboard.regions.api.errors.NotInInventoryException;
import org.failoverdashboard.regions.api.errors.StaleVersionException;

/**
 * Manages user accounts. Each change is recorded as an event and reaches all instances within a few
 * seconds. Changes require the control database.
 */
public interface UserService {
  /** Skips the version check. */
  long ANY_VERSION = Long.MIN_VALUE;

  /** Returns all users, sorted by name. */
  List<User> all();

  Optional<User> find(String name);

  /**
   * @throws InvalidInputException naming each field that is wrong
   */
  void create(UserForm form, Actor actor);

  /**
   * Updates a user and ends all their sessions.
   *
   * @throws InvalidInputException if a field is invalid, or no administrator would remain
   * @throws NotInInventoryException if the user does not exist
   * @throws StaleVersionException if the user no longer has this version
   */
  void update(String name, UserForm form, long version, Actor actor);

  /**
   * @throws InvalidInputException if no administrator would remain
   * @throws NotInInventoryException if the user does not exist
   * @throws StaleVersionException if the user no longer has this version
   */
  void delete(String name, long version, Actor actor);

  /**
   * Revokes all tokens of a user.
   *
   * @throws InvalidInputException for the configured administrator, whose tokens end when the
   *     configured password changes
   * @throws NotInInventoryException if the user does not exist
   */
  void signOutEverywhere(String name, Actor actor);

  /**
   * Changes a user's own password and ends all their sessions. The caller must have counted the old
   * password as a sign-in attempt.
   *
   * @throws InvalidInputException if the old password is wrong or the new one is too weak
   */
  void changeOwnPassword(String name, String oldPassword, String newPassword);
}
