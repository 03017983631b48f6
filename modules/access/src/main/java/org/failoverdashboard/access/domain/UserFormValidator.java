package org.failoverdashboard.access.domain;

import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.regex.Pattern;
import org.failoverdashboard.access.api.RoleGrant;
import org.failoverdashboard.access.api.UserForm;
import org.failoverdashboard.common.errors.InvalidInputException;
import org.failoverdashboard.common.errors.InvalidInputException.Violation;
import org.jspecify.annotations.Nullable;

/** Validates a user form and reports all violations together. */
public final class UserFormValidator {
  private static final Pattern NAME = Pattern.compile("[a-z0-9]([a-z0-9._@-]{0,62}[a-z0-9])?");
  private static final int MAX_GRANTS = 100;

  private final List<Violation> violations = new ArrayList<>();

  private UserFormValidator() {}

  /**
   * Validates a new user.
   *
   * @throws InvalidInputException naming each invalid field
   */
  public static void validateNew(UserForm form) {
    UserFormValidator validator = new UserFormValidator();
    String name = form.name() == null ? "" : form.name();
    if (!NAME.matcher(name).matches()) {
      validator.addViolation(
          "name",
          "must be 1 to 64 lower-case letters, digits or one of . _ @ -, and begin and end with a"
              + " letter or digit");
    }
    validator.validatePassword(form.password(), name);
    validator.parseGrants(form.grants());
    InvalidInputException.throwIfAny(validator.violations);
  }

  /**
   * @throws InvalidInputException naming each field that is wrong
   */
  public static void validateUpdate(String name, UserForm form) {
    UserFormValidator validator = new UserFormValidator();
    if (form.name() != null && !form.name().equals(name)) {
      validator.addViolation("name", "cannot be changed from " + name);
    }
    if (form.password() != null) {
      validator.validatePassword(form.password(), name);
    }
    if (form.grants() != null) {
      validator.parseGrants(form.grants());
    }
    InvalidInputException.throwIfAny(validator.violations);
  }

  /**
   * Parses grants entered by a user.
   *
   * @throws InvalidInputException naming each invalid grant
   */
  public static List<RoleGrant> grants(@Nullable List<@Nullable String> texts) {
    UserFormValidator validator = new UserFormValidator();
    List<RoleGrant> grants = validator.parseGrants(texts);
    InvalidInputException.throwIfAny(validator.violations);
    return grants;
  }

  private List<RoleGrant> parseGrants(@Nullable List<@Nullable String> texts) {
    List<@Nullable String> grantTexts = texts == null ? List.of() : texts;
    if (grantTexts.size() > MAX_GRANTS) {
      addViolation("grants", "must not be more than " + MAX_GRANTS);
      return List.of();
    }
    List<RoleGrant> grants = new ArrayList<>();
    for (int i = 0; i < grantTexts.size(); i++) {
      String grantText = grantTexts.get(i);
      Optional<RoleGrant> grant = grantText == null ? Optional.empty() : RoleGrant.parse(grantText);
      grant.ifPresent(grants::add);
      if (grant.isEmpty()) {
        addViolation(
            "grants[" + i + "]",
            "must be viewer, operator, admin or auditor, optionally with a cluster"
                + " name: operator:orders");
      }
    }
    return grants.stream().distinct().toList();
  }

  private void validatePassword(@Nullable String password, String name) {
    PasswordRules.refusal(password, name).ifPresent(reason -> addViolation("password", reason));
  }

  private void addViolation(String field, String reason) {
    violations.add(new Violation(field, reason));
  }
}
