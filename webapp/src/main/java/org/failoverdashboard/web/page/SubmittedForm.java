package org.failoverdashboard.web.page;

import com.fasterxml.jackson.core.JsonProcessingException;
import com.fasterxml.jackson.databind.PropertyNamingStrategies;
import com.fasterxml.jackson.databind.json.JsonMapper;
import jakarta.enterprise.context.RequestScoped;
import jakarta.faces.application.FacesMessage;
import jakarta.faces.component.UIComponent;
import jakarta.faces.context.ExternalContext;
import jakarta.faces.context.FacesContext;
import jakarta.inject.Inject;
import jakarta.inject.Named;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.Function;
import java.util.stream.Stream;
import org.failoverdashboard.common.errors.InvalidInputException;
import org.failoverdashboard.common.errors.InvalidInputException.Violation;
import org.failoverdashboard.web.access.PermissionHolders;
import org.failoverdashboard.web.problem.Problem;
import org.failoverdashboard.web.problem.ProblemFactory;
import org.failoverdashboard.web.rest.DurabilityBarrier;
import org.jspecify.annotations.Nullable;
import org.primefaces.context.PrimeFacesContext;

/**
 * Holds the submitted form values and reports validation errors next to their fields. Field names
 * match REST and YAML, so all three share the same validation.
 */
@Named("form")
@RequestScoped
public class SubmittedForm {
  private static final String ID_PREFIX = "form:";

  /** Unlike REST's, takes "5432" for a number: fields hold text. */
  private static final JsonMapper MAPPER =
      JsonMapper.builder().propertyNamingStrategy(PropertyNamingStrategies.SNAKE_CASE).build();

  /** Fields that hold comma-separated lists. */
  private static final Set<String> LIST_FIELDS =
      Set.of(
          "region_order",
          "grants",
          "databases",
          "tags",
          "to",
          "channels",
          "escalate_to",
          "clusters",
          "regions",
          "kinds",
          "severities");

  @Inject private DurabilityBarrier durabilityBarrier;
  private final Map<String, Object> fieldValues = new HashMap<>();
  private final Map<String, String> formFieldsByRestField = new HashMap<>();

  public Map<String, Object> getValues() {
    return fieldValues;
  }

  /** Returns the CSP nonce. PrimeFaces adds it only to forms that contain one of its components. */
  public String getNonce() {
    return PrimeFacesContext.getCspState(FacesContext.getCurrentInstance()).getNonce();
  }

  /** Maps a REST field to a form field with a different name. */
  void mapField(String field, String restField) {
    formFieldsByRestField.put(restField, field);
  }

  @Nullable String text(String name) {
    Object value = fieldValues.get(name);
    return value == null || value.toString().isBlank() ? null : value.toString().strip();
  }

  /** Returns the hidden version field, or -1 if it is missing or invalid. */
  long version() {
    String version = text("version");
    return version != null && version.matches("\\d{1,18}") ? Long.parseLong(version) : -1;
  }

  /** Puts what is stored into the fields. */
  void fill(Object stored) {
    MAPPER
        .convertValue(stored, Map.class)
        .forEach((name, value) -> fieldValues.put(String.valueOf(name), toDisplayValue(value)));
  }

  private static @Nullable Object toDisplayValue(@Nullable Object value) {
    return value instanceof List<?> list
        ? String.join(", ", list.stream().map(String::valueOf).toList())
        : value;
  }

  /**
   * Converts the named fields to the given type, omitting empty ones.
   *
   * @throws InvalidInputException with every field that cannot be read
   */
  <T> T read(Class<T> type, String... names) {
    return read(type, Map.of(), names);
  }

  /**
   * Like {@link #read(Class, String...)}, for fields with their own syntax.
   *
   * @param parsers by field name; each throws {@link InvalidInputException} for invalid text
   */
  <T> T read(Class<T> type, Map<String, Function<String, Object>> parsers, String... names) {
    Map<String, Object> filledValues = new HashMap<>();
    List<Violation> violations = new ArrayList<>();
    for (String name : names) {
      Object value = fieldValues.get(name);
      Object fieldValue = value instanceof Boolean ? value : text(name);
      if (fieldValue == null) {
        continue;
      }
      Function<String, Object> parser =
          LIST_FIELDS.contains(name) ? SubmittedForm::parseList : parsers.get(name);
      try {
        filledValues.put(name, parser == null ? fieldValue : parser.apply(fieldValue.toString()));
      } catch (InvalidInputException invalid) {
        violations.addAll(invalid.violations());
      }
    }
    filledValues.forEach((name, value) -> violations.addAll(validateField(type, name, value)));
    InvalidInputException.throwIfAny(violations);
    return MAPPER.convertValue(filledValues, type);
  }

  /** Validates one field separately, because converting all at once stops at the first error. */
  private static List<Violation> validateField(Class<?> type, String name, Object value) {
    try {
      MAPPER.convertValue(Map.of(name, value), type);
      return List.of();
    } catch (IllegalArgumentException conversionFailure) {
      if (!(conversionFailure.getCause() instanceof JsonProcessingException reason)) {
        throw conversionFailure;
      }
      return ProblemFactory.of(reason).map(Problem::errors).orElseThrow(() -> conversionFailure);
    }
  }

  private static List<String> parseList(String text) {
    return Stream.of(text.split(",", -1))
        .map(String::strip)
        .filter(item -> !item.isEmpty())
        .toList();
  }

  /** Lines such as {@code billing-iad = us-east-1}; null when there is none. */
  @Nullable Map<String, String> parsePairs(String field) {
    String text = text(field);
    return text == null ? null : parsePairs(field, text);
  }

  static Map<String, String> parsePairs(String field, String text) {
    Map<String, String> pairs = new LinkedHashMap<>();
    for (String line :
        text.lines().map(String::strip).filter(candidate -> !candidate.isEmpty()).toList()) {
      int equalsIndex = line.indexOf('=');
      if (equalsIndex < 1) {
        throw new InvalidInputException(field, "must have lines such as node = value, was " + line);
      }
      pairs.put(line.substring(0, equalsIndex).strip(), line.substring(equalsIndex + 1).strip());
    }
    return pairs;
  }

  /** A rejected form never shows a secret again, so the next attempt would silently omit it. */
  void askForSecretAgain(String field) {
    FacesContext faces = FacesContext.getCurrentInstance();
    if (!faces.getMessageList().isEmpty() && text(field) != null) {
      addError(field, "was not saved; enter it again");
    }
  }

  /** Checks that the permissions refer to existing clusters, and reports those that do not. */
  boolean validateGrants(PermissionHolders holders) {
    String grants = text("grants");
    String warning = holders.unknownClusterWarning(grants == null ? List.of() : parseList(grants));
    if (!warning.isEmpty()) {
      addError("grants", warning);
    }
    return warning.isEmpty();
  }

  /** Checks that the user confirmed a deletion by entering the object's name. */
  boolean confirmsDeletion(String name) {
    boolean nameConfirmed = name.equals(text("confirm"));
    if (!nameConfirmed) {
      addError("confirm", "must be " + name + " to confirm the deletion");
    }
    return nameConfirmed;
  }

  /** Runs an edit and redirects to the path, or stays on the page and shows the errors. */
  void submit(Runnable edit, String path) {
    if (tryEdit(edit)) {
      ExternalContext context = FacesContext.getCurrentInstance().getExternalContext();
      try {
        context.redirect(context.getRequestContextPath() + path);
      } catch (IOException failure) {
        throw new UncheckedIOException(failure);
      }
    }
  }

  /** Runs an edit and reports errors next to their fields. Returns true on success. */
  boolean tryEdit(Runnable edit) {
    try {
      long lostCountBefore = durabilityBarrier.before();
      edit.run();
      if (durabilityBarrier.awaitDurable(lostCountBefore)) {
        return true;
      }
      addError("", ProblemFactory.notRecorded().detail());
      return false;
    } catch (RuntimeException failure) {
      Throwable reason =
          failure.getCause() instanceof JsonProcessingException malformed ? malformed : failure;
      Problem problem = ProblemFactory.of(reason).orElseThrow(() -> failure);
      if (problem.errors().isEmpty()) {
        addError("", problem.detail());
      }
      for (Violation violation : problem.errors()) {
        addError(violation.field(), violation.reason());
      }
      return false;
    }
  }

  /** Converts a REST path such as {@code nodes[0].port} or {@code grants[0]} to a field name. */
  private static String toFieldName(String field) {
    return field.substring(field.lastIndexOf('.') + 1).replaceFirst("\\[\\d+]$", "");
  }

  /** Adds an error next to the field, or above the form if it has no such field. */
  void addError(String field, String message) {
    FacesContext faces = FacesContext.getCurrentInstance();
    String id = ID_PREFIX + formFieldsByRestField.getOrDefault(field, toFieldName(field));
    UIComponent component = field.isEmpty() ? null : faces.getViewRoot().findComponent(id);
    String text = component != null || field.isEmpty() ? message : field + " " + message;
    faces.addMessage(
        component == null ? null : id, new FacesMessage(FacesMessage.SEVERITY_ERROR, text, text));
  }
}
