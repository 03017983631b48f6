package org.failoverdashboard.access.domain;

import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.regex.Pattern;
import org.failoverdashboard.access.api.ApiKey;
import org.failoverdashboard.access.api.ApiKeyForm;
import org.failoverdashboard.access.api.Role;
import org.failoverdashboard.access.api.RoleGrant;
import org.failoverdashboard.common.errors.InvalidInputException;
import org.failoverdashboard.common.errors.InvalidInputException.Violation;
import org.jspecify.annotations.Nullable;

/**
 * A validated request to create an API key.
 *
 * @param life the key's lifetime; null if it never expires
 */
public record ValidatedApiKeyForm(String name, List<RoleGrant> grants, @Nullable Duration life) {
  private static final Pattern NAME_PATTERN = Pattern.compile("[a-z0-9]([a-z0-9-]{0,61}[a-z0-9])?");
  private static final int DEFAULT_EXPIRY_DAYS = 90;
  private static final int MAX_EXPIRY_DAYS = 366;
  private static final List<RoleGrant> GLOBAL_VIEWER_GRANTS =
      List.of(RoleGrant.everywhere(Role.VIEWER));

  public ValidatedApiKeyForm {
    grants = List.copyOf(grants);
  }

  /**
   * @throws InvalidInputException naming each field that is wrong
   */
  public static ValidatedApiKeyForm of(ApiKeyForm form) {
    List<Violation> violations = new ArrayList<>();
    String name = form.name() == null ? "" : form.name();
    if (!NAME_PATTERN.matcher(name).matches()) {
      violations.add(new Violation("name", "must be 1 to 63 lower-case letters, digits or dashes"));
    }
    int days = Objects.requireNonNullElse(form.expiresInDays(), DEFAULT_EXPIRY_DAYS);
    if (days < 1 || days > MAX_EXPIRY_DAYS) {
      violations.add(
          new Violation("expires_in_days", "must be 1 to " + MAX_EXPIRY_DAYS + ", was " + days));
    }
    List<RoleGrant> grants = List.of();
    try {
      grants = UserFormValidator.grants(form.grants());
    } catch (InvalidInputException e) {
      violations.addAll(e.violations());
    }
    boolean wallDisplay = Boolean.TRUE.equals(form.screen());
    if (wallDisplay) {
      violations.addAll(validateWallDisplayKey(form, grants));
    }
    InvalidInputException.throwIfAny(violations);
    return wallDisplay
        ? new ValidatedApiKeyForm(name, grants.isEmpty() ? GLOBAL_VIEWER_GRANTS : grants, null)
        : new ValidatedApiKeyForm(name, grants, Duration.ofDays(days));
  }

  /** A wall display is unattended and its key never expires, so the key must be read-only. */
  private static List<Violation> validateWallDisplayKey(ApiKeyForm form, List<RoleGrant> grants) {
    List<Violation> violations = new ArrayList<>();
    if (grants.stream().anyMatch(grant -> grant.role() != Role.VIEWER)) {
      violations.add(
          new Violation("grants", "must be viewer only: a wall display key is read-only"));
    }
    if (form.expiresInDays() != null) {
      violations.add(
          new Violation("expires_in_days", "must be omitted: a wall display key does not expire"));
    }
    return violations;
  }

  public Instant expiresAt(Instant now) {
    return life == null ? ApiKey.NO_EXPIRY : now.plus(life);
  }
}
