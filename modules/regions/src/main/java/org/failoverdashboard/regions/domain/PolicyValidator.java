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
import org.failoverdashboard.regions.api.policy.LossLimit;
import org.failoverdashboard.regions.api.policy.NoStandbyAction;
import org.failoverdashboard.regions.api.policy.OtherDomains;
import org.failoverdashboard.regions.api.policy.Policy;
import org.failoverdashboard.regions.api.policy.PolicyField;
import org.failoverdashboard.regions.api.policy.PolicyForm;
import org.failoverdashboard.regions.api.policy.SynchronousGoal;
import org.failoverdashboard.regions.api.policy.TimingProfile;
import org.jspecify.annotations.Nullable;

/** Validates a declared policy and fills in its defaults. */
public final class PolicyValidator {
  private static final double MIN_AVAILABILITY_OBJECTIVE = 50;

  /** The shortest failback window. It leaves time for a busy or changing leader instance. */
  private static final Duration MIN_WINDOW = Duration.ofMinutes(10);

  private PolicyValidator() {}

  /**
   * Applies the declared fields to a policy.
   *
   * @throws org.failoverdashboard.common.errors.InvalidInputException listing every invalid field
   */
  public static Policy apply(PolicyForm form, Policy fallback) {
    ViolationCollector violationCollector = new ViolationCollector("");
    Policy newPolicy = read(form, fallback, new FieldValidator(violationCollector, "policy"));
    violationCollector.throwIfAny();
    return newPolicy;
  }

  static Policy read(
      @Nullable PolicyForm submitted, Policy defaults, FieldValidator fieldValidator) {
    PolicyForm form = requireNonNullElse(submitted, PolicyForm.EMPTY);
    for (PolicyField field : PolicyField.values()) {
      Object value = field.of(form);
      if (value != null && !validateField(field, value, fieldValidator)) {
        form = form.with(field, null);
      }
    }
    Policy policy = withoutDelaysOfAnotherProfile(form).or(defaults);
    checkSilenceLimit(fieldValidator, policy);
    checkHomeHasRegionOrder(fieldValidator, policy);
    if (policy.enforcesLossLimit()) {
      LossLimit.violation(policy.maxLossBytes())
          .ifPresent(it -> fieldValidator.reject(PolicyField.MAX_LOSS_BYTES.key(), it));
    }
    return policy;
  }

  /**
   * Refuses an edit that ends the goal {@code bounded} but repeats its limit, as an edited export
   * does. Resetting the limit instead would let a second import of the same file restore it.
   */
  static void checkLimitEndsWithItsGoal(
      Policy stored, Policy edited, FieldValidator fieldValidator) {
    if (stored.enforcesLossLimit() && edited.estimatedLossLimit() == stored.maxLossBytes()) {
      fieldValidator.reject(
          PolicyField.MAX_LOSS_BYTES.key(),
          "is enforced only with the goal bounded, and would now allow a failover that loses an unknown amount. Set it to 0 in this edit. To allow such a failover, raise it afterward");
    }
  }

  /**
   * An exported policy lists every delay. If a user changes only its profile, the complete set of
   * delays of the previous profile is not meant as an override.
   */
  private static PolicyForm withoutDelaysOfAnotherProfile(PolicyForm form) {
    PolicyForm adjustedForm = form;
    for (TimingProfile profile : TimingProfile.values()) {
      Map<PolicyField, Long> profileDelays = profile.delays();
      if (form.profile() != null
          && profileDelays.entrySet().stream()
              .allMatch(it -> it.getValue().equals(it.getKey().of(form)))) {
        for (PolicyField delayField : profileDelays.keySet()) {
          adjustedForm = adjustedForm.with(delayField, null);
        }
      }
    }
    return adjustedForm;
  }

  /** Returns whether the value is usable for the remaining checks. */
  private static boolean validateField(
      PolicyField field, Object value, FieldValidator fieldValidator) {
    if (field == PolicyField.REGION_ORDER) {
      return checkRegionOrder(fieldValidator, (List<?>) value);
    }
    if (value instanceof Number number && field != PolicyField.OBJECTIVE_PERCENT) {
      return checkRange(fieldValidator, field, number.longValue());
    }
    String requirement = unmetRequirement(field, value);
    if (requirement != null) {
      fieldValidator.reject(field.key(), "must be " + requirement + ", was " + value);
    }
    return requirement == null;
  }

  /** Describes the valid values of a field; null if this value is one of them. */
  private static @Nullable String unmetRequirement(PolicyField field, Object value) {
    return switch (field) {
      case ON_WRITES_STALLED, ON_SILENCE_WITHOUT_QUORUM ->
          FailureResponse.of((String) value) != null ? null : "alert or fail_over";
      case SYNCHRONOUS_GOAL ->
          SynchronousGoal.of((String) value) != null
              ? null
              : "none, node, region, domain or bounded";
      case OTHER_DOMAINS -> OtherDomains.of((String) value) != null ? null : "automatic or manual";
      case ON_NO_STANDBY -> NoStandbyAction.of((String) value) != null ? null : "block or continue";
      case PROFILE -> TimingProfile.of((String) value) != null ? null : "balanced or fastest";
      case OBJECTIVE_PERCENT ->
          (Double) value >= MIN_AVAILABILITY_OBJECTIVE && (Double) value < 100
              ? null
              : "at least 50 and below 100, such as 99.9";
      case HOME ->
          isValidHome((String) value)
              ? null
              : "never, ask, or a daily UTC window of at least 10 minutes, such as 02:00-04:00";
      default -> null;
    };
  }

  private static boolean isValidHome(String value) {
    return Set.of("never", "ask").contains(value)
        || DailyWindow.of(value).filter(it -> it.length().compareTo(MIN_WINDOW) >= 0).isPresent();
  }

  private static void checkHomeHasRegionOrder(FieldValidator fieldValidator, Policy policy) {
    if (!policy.home().equals("never") && policy.regionOrder().isEmpty()) {
      fieldValidator.reject(
          "home", "needs region_order, whose first entry is the preferred region");
    }
  }

  private static boolean checkRange(FieldValidator fieldValidator, PolicyField field, long value) {
    long invalidMarker = field.minimum() - 1;
    return fieldValidator.validateRange(
            field.key(), value, field.minimum(), field.maximum(), invalidMarker)
        != invalidMarker;
  }

  private static void checkSilenceLimit(FieldValidator fieldValidator, Policy policy) {
    long silenceLimitMs = policy.silenceLimit().toMillis();
    long probeIntervalMs = policy.probeInterval().toMillis();
    if (silenceLimitMs < probeIntervalMs) {
      fieldValidator.reject(
          "silence_limit_ms",
          "must not be shorter than probe_interval_ms, or a healthy primary appears"
              + " unresponsive between two probes: "
              + silenceLimitMs
              + " is less than "
              + probeIntervalMs);
    }
  }

  private static boolean checkRegionOrder(FieldValidator fieldValidator, List<?> submitted) {
    List<String> regionOrder = new ArrayList<>();
    for (int i = 0; i < submitted.size(); i++) {
      String fieldPath = PolicyField.REGION_ORDER.key() + "[" + i + "]";
      String regionCode = fieldValidator.validateName(fieldPath, (String) submitted.get(i));
      if (regionOrder.contains(regionCode)) {
        fieldValidator.reject(fieldPath, regionCode + " is listed twice; remove one entry");
      }
      regionOrder.add(regionCode);
    }
    return submitted.stream().allMatch(Objects::nonNull);
  }
}
