package org.failoverdashboard.access.domain;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatCode;
import static org.assertj.core.api.Assertions.catchThrowableOfType;

import java.util.Arrays;
import java.util.List;
import org.failoverdashboard.access.api.Role;
import org.failoverdashboard.access.api.RoleGrant;
import org.failoverdashboard.access.api.UserForm;
import org.failoverdashboard.common.errors.InvalidInputException;
import org.failoverdashboard.common.errors.InvalidInputException.Violation;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class UserFormValidatorTest {
  private static final String VALID_PASSWORD = "correct horse battery";

  @Test
  void acceptsValidForm() {
    assertThatCode(() ->
            UserFormValidator.validateNew(
                form("jane.doe@example", VALID_PASSWORD, "viewer", "operator:orders")))
        .doesNotThrowAnyException();
    assertThat(UserFormValidator.grants(List.of("viewer", "operator:orders", "viewer")))
        .containsExactly(RoleGrant.everywhere(Role.VIEWER), new RoleGrant(Role.OPERATOR, "orders"));
  }

  @Test
  void reportsAllViolationsTogether() {
    assertThat(
            collectViolations(form("Jane Doe", "short", "viewer", "boss", "viewer:NOT ONE", null)))
        .containsExactly("name", "password", "grants[1]", "grants[2]", "grants[3]");
  }

  @Test
  void updateRejectsRenameAndAllowsUnchangedPassword() {
    assertThatCode(
            () -> UserFormValidator.validateUpdate("jane", new UserForm(null, null, null, true)))
        .doesNotThrowAnyException();
    InvalidInputException exception =
        catchThrowableOfType(
            InvalidInputException.class,
            () -> UserFormValidator.validateUpdate("jane", new UserForm("joan", null, null, null)));
    assertThat(exception.violations()).extracting(Violation::field).containsExactly("name");
  }

  @ParameterizedTest
  @ValueSource(strings = {"eleven char", "aaaaaaaaaaaaaaa", "my name is jane", "Password12345"})
  void rejectsGuessablePasswords(String password) {
    assertThat(PasswordRules.refusal(password, "jane")).isPresent();
  }

  @Test
  void longPasswordNeedsNoCharacterClasses() {
    assertThat(PasswordRules.refusal("all of it in lower case", "jane")).isEmpty();
    assertThat(PasswordRules.refusal("x".repeat(60) + "abcdefg".repeat(10), "jane")).isPresent();
  }

  private static List<String> collectViolations(UserForm form) {
    InvalidInputException exception =
        catchThrowableOfType(
            InvalidInputException.class, () -> UserFormValidator.validateNew(form));
    return exception.violations().stream().map(Violation::field).toList();
  }

  private static UserForm form(String name, String password, @Nullable String... grants) {
    return new UserForm(name, password, Arrays.asList(grants), null);
  }
}
