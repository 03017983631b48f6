package org.failoverdashboard.regions.api.policy;

import java.lang.reflect.Constructor;
import java.lang.reflect.Method;
import java.lang.reflect.RecordComponent;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/**
 * The fields of a policy, with their defaults and limits.
 *
 * <p>The constants are in the order of the components of {@link Policy} and {@link PolicyForm}. Add
 * a new field to all three; validation, storage and comparison then handle it.
 */
public enum PolicyField {
  AUTOMATIC_FAILOVER(true),
  SILENCE_LIMIT_MS(Unit.SET_BY_PROFILE, 50, Unit.TEN_MINUTES_MS),
  OBSERVERS_REQUIRED(1, 1, 100),
  MAX_LOSS_BYTES(0L, 0, Unit.TEBIBYTE),
  COOL_DOWN_MS(60_000L, 0, 7 * Unit.DAY_MS),
  WARM_UP_MS(5_000L, 0, Unit.DAY_MS),
  PROBE_INTERVAL_MS(250L, 10, Unit.MINUTE_MS),
  LAG_WARNING_MS(10_000L, 1, 7 * Unit.DAY_MS),
  REGION_ORDER(List.of()),
  WRITE_PROBE_INTERVAL_MS(5_000L, 0, Unit.DAY_MS),
  WRITE_STALL_LIMIT_MS(3_000L, 100, Unit.TEN_MINUTES_MS),
  ON_WRITES_STALLED("alert"),
  ON_SILENCE_WITHOUT_QUORUM("alert"),
  DRILLS_ALLOWED(false),
  SLOT_LIMIT_BYTES(16L << 30, 0, 1024 * Unit.TEBIBYTE),
  APPROVAL_REQUIRED(false),
  APPROVAL_MINUTES(10, 1, 24 * 60),
  /** 99.9: 43 minutes a month without writes. */
  OBJECTIVE_PERCENT(99.9),
  KEEP_RAW_DAYS(0, 0, Unit.TEN_YEARS_IN_DAYS),
  KEEP_MINUTES_DAYS(0, 0, Unit.TEN_YEARS_IN_DAYS),
  KEEP_HOURS_DAYS(0, 0, Unit.TEN_YEARS_IN_DAYS),
  HOME("never"),
  PROFILE("balanced"),
  SHUTDOWN_GRACE_MS(Unit.SET_BY_PROFILE, 0, Unit.DAY_MS),
  DATA_LOSS_DELAY_MS(Unit.SET_BY_PROFILE, 0, Unit.DAY_MS),
  SYNCHRONOUS_GOAL("none"),
  ON_NO_STANDBY("block"),
  /** Off for stored policies, so that an upgrade changes no server and blocks no switchover. */
  PRESERVE_LOGICAL_SLOTS(false),
  /** Off for stored policies, because it needs disk space. */
  WAL_RETENTION_BYTES(0L, 0, Unit.TEBIBYTE),
  EVACUATE_AFTER_MS(0L, 0, Unit.DAY_MS),
  OTHER_DOMAINS("automatic"),
  MAX_BACKUP_AGE_MS(0L, 0, 366 * Unit.DAY_MS);

  /** Constants for the defaults and limits. */
  private static final class Unit {
    static final long SET_BY_PROFILE = 0;
    static final long MINUTE_MS = 60_000;
    static final long TEN_MINUTES_MS = 10 * MINUTE_MS;
    static final long DAY_MS = 24 * 60 * MINUTE_MS;
    static final long TEBIBYTE = 1L << 40;
    static final int TEN_YEARS_IN_DAYS = 3_660;
  }

  private final Object defaultValue;
  private final long min;
  private final long max;

  PolicyField(Object defaultValue) {
    this(defaultValue, Long.MIN_VALUE, Long.MAX_VALUE);
  }

  PolicyField(Object defaultValue, long min, long max) {
    this.defaultValue = defaultValue;
    this.min = min;
    this.max = max;
  }

  /** Returns the name used in documents, the database and the API. */
  public String key() {
    return name().toLowerCase(Locale.ROOT);
  }

  public long minimum() {
    return min;
  }

  public long maximum() {
    return max;
  }

  /** Returns the declared value, or null if the form omits the field. */
  public @Nullable Object of(PolicyForm form) {
    return Shape.FORM.recordComponent(form, ordinal());
  }

  /** Returns all fields by name, with the types used in documents. */
  public static Map<String, Object> all(Policy policy) {
    Map<String, Object> valuesByKey = new LinkedHashMap<>();
    for (PolicyField field : values()) {
      valuesByKey.put(field.key(), field.valueIn(policy));
    }
    return valuesByKey;
  }

  private Object valueIn(Policy policy) {
    return switch (recordComponent(policy, ordinal())) {
      case Duration duration -> duration.toMillis();
      case FailureResponse response -> response.word();
      case TimingProfile profile -> profile.word();
      case SynchronousGoal goal -> goal.word();
      case NoStandbyAction action -> action.word();
      case OtherDomains domains -> domains.word();
      case Object value -> value;
      case null -> throw new IllegalStateException(this + " has no value");
    };
  }

  static Policy defaultPolicy() {
    return build(Shape.POLICY, field -> field.toPolicyValue(field.defaultValue));
  }

  /** Builds a policy from the form. Missing or unknown values come from {@code fallback}. */
  static Policy toPolicy(PolicyForm form, Policy fallback) {
    return build(
        Shape.POLICY,
        field -> {
          Object formValue = field.of(form);
          Object value = formValue == null ? null : field.toPolicyValue(formValue);
          return value == null ? recordComponent(fallback, field.ordinal()) : value;
        });
  }

  static PolicyForm emptyForm() {
    return build(Shape.FORM, _ -> null);
  }

  static PolicyForm toForm(Policy policy) {
    return build(Shape.FORM, field -> field.valueIn(policy));
  }

  Policy withValue(Policy policy, Object other) {
    return build(
        Shape.POLICY,
        field -> field == this ? toPolicyValue(other) : recordComponent(policy, field.ordinal()));
  }

  PolicyForm withValue(PolicyForm form, @Nullable Object other) {
    boolean isLong = Shape.FORM.types().get(ordinal()) == Long.class;
    Object value = isLong && other instanceof Number number ? (Object) number.longValue() : other;
    return build(Shape.FORM, field -> field == this ? value : field.of(form));
  }

  private @Nullable Object toPolicyValue(Object formValue) {
    Class<?> type = Shape.POLICY.types().get(ordinal());
    if (type == Duration.class && formValue instanceof Number millis) {
      return Duration.ofMillis(millis.longValue());
    }
    if (type == SynchronousGoal.class && formValue instanceof String text) {
      return SynchronousGoal.of(text);
    }
    if (type == NoStandbyAction.class && formValue instanceof String text) {
      return NoStandbyAction.of(text);
    }
    if (type == OtherDomains.class && formValue instanceof String text) {
      return OtherDomains.of(text);
    }
    if (type == TimingProfile.class && formValue instanceof String text) {
      return TimingProfile.of(text);
    }
    return type == FailureResponse.class && formValue instanceof String text
        ? FailureResponse.of(text)
        : formValue;
  }

  private static @Nullable Object recordComponent(Policy policy, int position) {
    return Shape.POLICY.recordComponent(policy, position);
  }

  private static <T extends Record> T build(
      Shape<T> shape, Function<PolicyField, @Nullable Object> value) {
    return shape.build(Arrays.stream(values()).map(value).toArray());
  }

  /** Reflective access to a record's constructor and components. */
  private record Shape<T extends Record>(
      Constructor<T> constructor, List<Class<?>> types, List<Method> accessors) {
    static final Shape<Policy> POLICY = valueIn(Policy.class);
    static final Shape<PolicyForm> FORM = valueIn(PolicyForm.class);

    static <T extends Record> Shape<T> valueIn(Class<T> type) {
      List<RecordComponent> components = List.of(type.getRecordComponents());
      List<Class<?>> types = new ArrayList<>();
      components.forEach(component -> types.add(component.getType()));
      try {
        return new Shape<>(
            type.getConstructor(types.toArray(Class<?>[]::new)),
            types,
            components.stream().map(RecordComponent::getAccessor).toList());
      } catch (NoSuchMethodException e) {
        throw new IllegalStateException("The policy record has no public constructor", e);
      }
    }

    @Nullable Object recordComponent(T record, int position) {
      try {
        return accessors.get(position).invoke(record);
      } catch (ReflectiveOperationException e) {
        throw new IllegalStateException("Cannot read a policy component", e);
      }
    }

    T build(@Nullable Object... values) {
      try {
        return constructor.newInstance(values);
      } catch (ReflectiveOperationException e) {
        throw new IllegalStateException("Invalid policy values: " + Arrays.toString(values), e);
      }
    }
  }
}
