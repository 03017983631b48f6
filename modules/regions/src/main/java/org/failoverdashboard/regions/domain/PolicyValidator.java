package org.failoverdashboard.regions.domain;

import static java.util.Objects.requireNonNullElse;

import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import org.failoverdashboard.regions.api.policy.DailyWindow;
import org.failoverdashboard.regions.api.policy.FailureResponse;
import org.failoverdashboard.regions.api.policy.NoStandbyAction;
import org.failoverdashboard.regions.api.policy.Policy;
import org.failoverdashboard.regions.api.policy.PolicyField;
import org.failoverdashboard.regions.api.policy.PolicyForm;
import org.failoverdashboard.regions.api.policy.SynchronousGoal;
import org.failoverdashboard.regions.api.policy.TimingProfile;
import org.jspecify.annotations.Nullable;

/** Validates a declared policy and fills in its defaults. */
public final class PolicyValidator {
  private static final double LEAST_OBJECTIVE = 50;

  /** The shortest failback window. It leaves time for a busy or changing leader instance. */
  private static final Duration SHORTEST = Duration.ofMinutes(10);

  private PolicyValidator() {}

  /**
   * Applies the declared fields to a policy.
   *
   * @throws org.failoverdashboard.common.errors.InvalidInputException listing every invalid field
   */
  public static Policy changed(Policy otherwise, PolicyForm form) {
    ViolationCollector violationCollector = new ViolationCollector("");
    Policy changed = read(form, otherwise, new FieldValidator(violationCollector, "policy"));
    violationCollector.throwIfAny();
    return changed;
  }

  static Policy read(
      @Nullable PolicyForm declared, Policy standard, FieldValidator fieldValidator) {
    PolicyForm form = requireNonNullElse(declared, PolicyForm.EMPTY);
    for (PolicyField field : PolicyField.values()) {
      Object value = field.of(form);
      if (value != null && !isRight(field, value, fieldValidator)) {
        form = form.with(field, null);
      }
    }
    Policy policy = withoutDelaysOfAnotherProfile(form).or(standard);
    silenceOutlastsProbes(fieldValidator, policy);
    homeIsKnown(fieldValidator, policy);
    return policy;
  }

  /**
   * An exported policy lists every delay. If a user changes only its profile, the complete set of
   * delays of the previous profile is not meant as an override.
   */
  private static PolicyForm withoutDelaysOfAnotherProfile(PolicyForm form) {
    PolicyForm result = form;
    for (TimingProfile profile : TimingProfile.values()) {
      Map<PolicyField, Long> delays = profile.delays();
      if (form.profile() != null
          && delays.entrySet().stream()
              .allMatch(it -> it.getValue().equals(it.getKey().of(form)))) {
        for (PolicyField delay : delays.keySet()) {
          result = result.with(delay, null);
        }
      }
    }
    return result;
  }

  /** Returns whether the value is usable for the remaining checks. */
  private static boolean isRight(PolicyField field, Object value, FieldValidator fieldValidator) {
    return switch (field) {
      case REGION_ORDER -> order(fieldValidator, (List<?>) value);
      case ON_WRITES_STALLED, ON_SILENCE_WITHOUT_QUORUM ->
          right(
              fieldValidator,
              field,
              FailureResponse.of((String) value) != null,
              "must be alert or fail_over, was " + value);
      case SYNCHRONOUS_GOAL ->
          right(
              fieldValidator,
              field,
              SynchronousGoal.of((String) value) != null,
              "must be none, node or region, was " + value);
      case ON_NO_STANDBY ->
          right(
              fieldValidator,
              field,
              NoStandbyAction.of((String) value) != null,
              "must be block or continue, was " + value);
      case PROFILE ->
          right(
              fieldValidator,
              field,
              TimingProfile.of((String) value) != null,
              "must be balanced or fastest, was " + value);
      case OBJECTIVE_PERCENT ->
          right(
              fieldValidator,
              field,
              (Double) value >= LEAST_OBJECTIVE && (Double) value < 100,
              "must be at least 50 and below 100, such as 99.9, was " + value);
      case HOME ->
          right(
              fieldValidator,
              field,
              isHome((String) value),
              "must be never, ask, or a daily UTC window of at least 10 minutes, such"
                  + " as 02:00-04:00, was "
                  + value);
      default ->
          !(value instanceof Number number) || within(fieldValidator, field, number.longValue());
    };
  }

  private static boolean isHome(String value) {
    return Set.of("never", "ask").contains(value)
        || DailyWindow.of(value).filter(it -> it.length().compareTo(SHORTEST) >= 0).isPresent();
  }

  private static void homeIsKnown(FieldValidator fieldValidator, Policy policy) {
    if (!policy.home().equals("never") && policy.regionOrder().isEmpty()) {
      fieldValidator.reject(
          "home", "needs region_order, whose first entry is the preferred region");
    }
  }

  private static boolean right(
      FieldValidator fieldValidator, PolicyField field, boolean right, String reason) {
    if (!right) {
      fieldValidator.reject(field.key(), reason);
    }
    return right;
  }

  private static boolean within(FieldValidator fieldValidator, PolicyField field, long value) {
    long otherwise = field.minimum() - 1;
    return fieldValidator.within(field.key(), value, field.minimum(), field.maximum(), otherwise)
        != otherwise;
  }

  private static void silenceOutlastsProbes(FieldValidator fieldValidator, Policy policy) {
    long silence = policy.silenceLimit().toMillis();
    long interval = policy.probeInterval().toMillis();
    if (silence < interval) {
      fieldValidator.reject(
          "silence_limit_ms",
          "must not be shorter than probe_interval_ms, or a healthy primary appears"
              + " unresponsive between two probes: "
              + silence
              + " is less than "
              + interval);
    }
  }

  private static boolean order(FieldValidator fieldValidator, List<?> declared) {
    List<String> order = new ArrayList<>();
    for (int i = 0; i < declared.size(); i++) {
      String field = PolicyField.REGION_ORDER.key() + "[" + i + "]";
      String code = fieldValidator.name(field, (String) declared.get(i));
      if (order.contains(code)) {
        fieldValidator.reject(field, code + " is listed twice; remove one entry");
      }
      order.add(code);
    }
    return declared.stream().allMatch(Objects::nonNull);
  }
}
