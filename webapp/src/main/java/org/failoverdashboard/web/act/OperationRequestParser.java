package org.failoverdashboard.web.act;

import java.util.ArrayList;
import java.util.List;
import org.failoverdashboard.common.errors.InvalidInputException;
import org.failoverdashboard.failover.api.Operation;
import org.failoverdashboard.failover.api.OperationService;
import org.jspecify.annotations.Nullable;

/** Validates and converts the body and headers of an operation request. */
final class OperationRequestParser {
  private static final int LONGEST_KEY = 200;

  private OperationRequestParser() {}

  /**
   * @throws InvalidInputException if the body is missing, an override is null, or a fault is given
   */
  static OperationService.Request of(
      String cluster, Operation.Kind kind, @Nullable OperationForm form) {
    if (form == null) {
      throw new InvalidInputException("", "The request has no body; send at least a reason.");
    }
    if (form.fault() != null) {
      throw new InvalidInputException(
          "fault", "is valid only for drills: POST /clusters/{name}/drill");
    }
    return new OperationService.Request(
        cluster, kind, form.target(), overrides(form.override()), form.reason());
  }

  static List<String> overrides(@Nullable List<@Nullable String> sent) {
    List<String> lifts = new ArrayList<>();
    List<@Nullable String> given = sent == null ? List.of() : sent;
    for (int i = 0; i < given.size(); i++) {
      String lifted = given.get(i);
      if (lifted == null) {
        throw new InvalidInputException("override[" + i + "]", "must be text, was null");
      }
      lifts.add(lifted);
    }
    return lifts;
  }

  static boolean isDryRun(@Nullable OperationForm form) {
    return form != null && form.dryRun() != null && form.dryRun();
  }

  /**
   * @throws InvalidInputException if a key was sent; lab faults do not support one
   */
  static void refuseKey(@Nullable String header) {
    if (header != null) {
      throw new InvalidInputException(
          "Idempotency-Key", "is not supported for a drill with a fault; omit the header");
    }
  }

  /**
   * @throws InvalidInputException when it is too long
   */
  static @Nullable String key(@Nullable String header) {
    if (header == null || header.isBlank()) {
      return null;
    }
    if (header.length() > LONGEST_KEY) {
      throw new InvalidInputException(
          "Idempotency-Key", "must not be longer than " + LONGEST_KEY + " characters");
    }
    return header.strip();
  }
}
