package org.failoverdashboard.web.rest;

import java.util.UUID;
import org.failoverdashboard.common.errors.InvalidInputException;

/** Parses UUID path parameters. */
public final class PathIds {
  private PathIds() {}

  /**
   * @param field the name of the part of the address
   * @param owner of what it is the id: "an incident's"
   * @throws InvalidInputException when it is no UUID
   */
  public static UUID uuid(String field, String owner, String id) {
    try {
      return UUID.fromString(id);
    } catch (IllegalArgumentException e) {
      throw new InvalidInputException(field, "must be " + owner + " id, a UUID, was " + id);
    }
  }
}
