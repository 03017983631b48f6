package org.failoverdashboard.failover.internal.operations;

import java.lang.System.Logger;
import java.lang.System.Logger.Level;
import java.util.UUID;
import java.util.function.Supplier;
import org.failoverdashboard.common.errors.InvalidInputException;
import org.failoverdashboard.common.text.ReasonValidator;
import org.failoverdashboard.regions.api.errors.InventoryConflictException;
import org.failoverdashboard.regions.api.errors.NotInInventoryException;
import org.jspecify.annotations.Nullable;

/**
 * The result of a workflow's request. A workflow retries a rejection or reports it.
 *
 * @param id null if the request was rejected
 * @param rejection the reason; empty if it was accepted
 */
public record Submission(@Nullable UUID id, String rejection) {
  private static final Logger LOG = System.getLogger(Submission.class.getName());

  /** Sends a request. Errors of the control database are not rejections, and propagate. */
  public static Submission of(Supplier<UUID> request) {
    try {
      return new Submission(request.get(), "");
    } catch (InventoryConflictException
        | InvalidInputException
        | NotInInventoryException rejection) {
      LOG.log(Level.DEBUG, rejection.getMessage());
      return new Submission(null, String.valueOf(rejection.getMessage()));
    }
  }

  /** Prefixes a user's reason, and truncates the result to a valid length. */
  public static String reason(String prefix, String reason) {
    String message = prefix + ": " + reason;
    return message.substring(0, Math.min(message.length(), ReasonValidator.MAX_LENGTH));
  }
}
