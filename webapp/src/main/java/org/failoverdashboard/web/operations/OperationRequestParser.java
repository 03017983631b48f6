package org.failoverdashboard.web.operations;

import java.util.ArrayList;
import java.util.List;
import org.failoverdashboard.common.errors.InvalidInputException;
import org.failoverdashboard.failover.api.Operation;
import org.failoverdashboard.failover.api.OperationService;
import org.failoverdashboard.web.rest.RequestBodies;
import org.jspecify.annotations.Nullable;

/** Validates and converts the body and headers of an operation request. */
final class OperationRequestParser {
  private static final int MAX_KEY_LENGTH = 200;

  private OperationRequestParser() {}

  /**
   * @throws InvalidInputException if the body is missing, an override is null, or a fault is given
   */
  static OperationService.Request parse(
      String cluster,
      Operation.Kind kind,
      @Nullable OperationForm form,
      @Nullable String previewDigest) {
    OperationForm body = RequestBodies.require(form, "at least a reason");
    if (body.fault() != null) {
      throw new InvalidInputException(
          "fault", "is valid only for drills: POST /clusters/{name}/drill");
    }
    return new OperationService.Request(
        cluster,
        kind,
        body.target(),
        parseOverrides(body.override()),
        body.reason(),
        previewDigest);
  }

  static List<String> parseOverrides(@Nullable List<@Nullable String> input) {
    List<String> overrides = new ArrayList<>();
    List<@Nullable String> overrideEntries = input == null ? List.of() : input;
    for (int i = 0; i < overrideEntries.size(); i++) {
      String override = overrideEntries.get(i);
      if (override == null) {
        throw new InvalidInputException("override[" + i + "]", "must be text, was null");
      }
      overrides.add(override);
    }
    return overrides;
  }

  static boolean isDryRun(@Nullable OperationForm form) {
    return form != null && Boolean.TRUE.equals(form.dryRun());
  }

  /**
   * @throws InvalidInputException if a key was sent; lab faults do not support one
   */
  static void rejectIdempotencyKey(@Nullable String header) {
    if (header != null) {
      throw new InvalidInputException(
          "Idempotency-Key", "is not supported for a drill with a fault; omit the header");
    }
  }

  /**
   * @throws InvalidInputException when it is too long
   */
  static @Nullable String parseIdempotencyKey(@Nullable String header) {
    if (header == null || header.isBlank()) {
      return null;
    }
    if (header.length() > MAX_KEY_LENGTH) {
      throw new InvalidInputException(
          "Idempotency-Key", "must not be longer than " + MAX_KEY_LENGTH + " characters");
    }
    return header.strip();
  }
}
