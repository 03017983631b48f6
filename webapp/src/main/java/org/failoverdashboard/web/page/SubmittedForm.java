package org.failoverdashboard.web.page;

import com.fasterxml.jackson.core.JsonProcessingException;
import com.fasterxml.jackson.databind.PropertyNamingStrategies;
import com.fasterxml.jackson.databind.json.JsonMapper;
import jakarta.enterprise.context.RequestScoped;
import jakarta.faces.application.FacesMessage;
import jakarta.faces.component.UIComponent;
import jakarta.faces.context.FacesContext;
import jakarta.inject.Inject;
import jakarta.inject.Named;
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
  private static final String ID = "form:";

  /** Unlike REST's, takes "5432" for a number: fields hold text. */
  private static final JsonMapper FIELDS =
      JsonMapper.builder().propertyNamingStrategy(PropertyNamingStrategies.SNAKE_CASE).build();

  /** Fields that hold comma-separated lists. */
  private static final Set<String> LISTS =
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

  @Inject private DurabilityBarrier records;
  private final Map<String, Object> values = new HashMap<>();
  private final Map<String, String> askedBy = new HashMap<>();

  public Map<String, Object> getValues() {
    return values;
  }

  /** Returns the CSP nonce. PrimeFaces adds it only to forms that contain one of its components. */
  public String getNonce() {
    return PrimeFacesContext.getCspState(FacesContext.getCurrentInstance()).getNonce();
  }

  /** Maps a REST field to a form field with a different name. */
  void mapField(String field, String forWhat) {
    askedBy.put(forWhat, field);
  }

  @Nullable String text(String name) {
    Object value = values.get(name);
    return value == null || value.toString().isBlank() ? null : value.toString().strip();
  }

  /** Returns the hidden version field, or -1 if it is missing or invalid. */
  long version() {
    String version = text("version");
    return version != null && version.matches("\\d{1,18}") ? Long.parseLong(version) : -1;
  }

  /** Puts what is stored into the fields. */
  void fill(Object stored) {
    FIELDS
        .convertValue(stored, Map.class)
        .forEach((name, value) -> values.put(String.valueOf(name), shown(value)));
  }

  private static @Nullable Object shown(@Nullable Object value) {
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
    Map<String, Object> filled = new HashMap<>();
    List<Violation> unreadable = new ArrayList<>();
    for (String name : names) {
      Object value = values.get(name);
      Object kept = value instanceof Boolean ? value : text(name);
      if (kept == null) {
        continue;
      }
      Function<String, Object> parser =
          LISTS.contains(name) ? SubmittedForm::list : parsers.get(name);
      try {
        filled.put(name, parser == null ? kept : parser.apply(kept.toString()));
      } catch (InvalidInputException invalid) {
        unreadable.addAll(invalid.violations());
      }
    }
    filled.forEach((name, value) -> unreadable.addAll(unreadable(type, name, value)));
    InvalidInputException.throwIfAny(unreadable);
    return FIELDS.convertValue(filled, type);
  }

  /** Validates one field separately, because converting all at once stops at the first error. */
  private static List<Violation> unreadable(Class<?> type, String name, Object value) {
    try {
      FIELDS.convertValue(Map.of(name, value), type);
      return List.of();
    } catch (IllegalArgumentException wrong) {
      if (!(wrong.getCause() instanceof JsonProcessingException reason)) {
        throw wrong;
      }
      return ProblemFactory.of(reason).map(Problem::errors).orElseThrow(() -> wrong);
    }
  }

  private static List<String> list(String text) {
    return Stream.of(text.split(",", -1)).map(String::strip).filter(s -> !s.isEmpty()).toList();
  }

  /** Lines such as {@code billing-iad = us-east-1}; null when there is none. */
  @Nullable Map<String, String> pairs(String field) {
    String text = text(field);
    return text == null ? null : pairs(field, text);
  }

  static Map<String, String> pairs(String field, String text) {
    Map<String, String> pairs = new LinkedHashMap<>();
    for (String line : text.lines().map(String::strip).filter(l -> !l.isEmpty()).toList()) {
      int sign = line.indexOf('=');
      if (sign < 1) {
        throw new InvalidInputException(field, "must have lines such as node = value, was " + line);
      }
      pairs.put(line.substring(0, sign).strip(), line.substring(sign + 1).strip());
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
    String unknown = holders.unknownClusterWarning(grants == null ? List.of() : list(grants));
    if (!unknown.isEmpty()) {
      addError("grants", unknown);
    }
    return unknown.isEmpty();
  }

  /** Runs an edit and reports errors next to their fields. Returns true on success. */
  boolean tryEdit(Runnable edit) {
    try {
      long before = records.before();
      edit.run();
      if (records.awaitDurable(before)) {
        return true;
      }
      addError("", ProblemFactory.notRecorded().detail());
      return false;
    } catch (RuntimeException refused) {
      Throwable reason =
          refused.getCause() instanceof JsonProcessingException unreadable ? unreadable : refused;
      Problem problem = ProblemFactory.of(reason).orElseThrow(() -> refused);
      if (problem.errors().isEmpty()) {
        addError("", problem.detail());
      }
      for (Violation wrong : problem.errors()) {
        addError(wrong.field(), wrong.reason());
      }
      return false;
    }
  }

  /** Converts a REST path such as {@code nodes[0].port} or {@code grants[0]} to a field name. */
  private static String ofForm(String field) {
    return field.substring(field.lastIndexOf('.') + 1).replaceFirst("\\[\\d+]$", "");
  }

  /** Adds an error next to the field, or above the form if it has no such field. */
  void addError(String field, String what) {
    FacesContext faces = FacesContext.getCurrentInstance();
    String id = ID + askedBy.getOrDefault(field, ofForm(field));
    UIComponent there = field.isEmpty() ? null : faces.getViewRoot().findComponent(id);
    String text = there != null || field.isEmpty() ? what : field + " " + what;
    faces.addMessage(
        there == null ? null : id, new FacesMessage(FacesMessage.SEVERITY_ERROR, text, text));
  }
}
