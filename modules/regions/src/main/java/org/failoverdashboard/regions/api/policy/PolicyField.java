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
 * One row a field of a policy: its name in documents, what holds where nobody declares it, and
 * between which bounds it may lie. The rows stand in the order of the components of {@link Policy}
 * and of {@link PolicyForm}: whoever adds one adds it there too, and everything that reads, checks,
 * stores or compares policies knows it.
 */
public enum PolicyField {
  AUTOMATIC_FAILOVER(true),
  SILENCE_LIMIT_MS(500L, 50, Unit.TEN_MINUTES),
  OBSERVERS_REQUIRED(1, 1, 100),
  MAX_LOSS_BYTES(0L, 0, Unit.TEBIBYTE),
  COOL_DOWN_MS(60_000L, 0, 7 * Unit.DAY),
  WARM_UP_MS(5_000L, 0, Unit.DAY),
  PROBE_INTERVAL_MS(250L, 10, Unit.MINUTE),
  LAG_WARNING_MS(10_000L, 1, 7 * Unit.DAY),
  REGION_ORDER(List.of()),
  WRITE_PROBE_INTERVAL_MS(5_000L, 0, Unit.DAY),
  WRITE_STALL_LIMIT_MS(3_000L, 100, Unit.TEN_MINUTES),
  ON_WRITES_STALLED("alert"),
  ON_SILENCE_WITHOUT_QUORUM("alert"),
  DRILLS_ALLOWED(false),
  SLOT_LIMIT_BYTES(16L << 30, 0, 1024 * Unit.TEBIBYTE),
  APPROVAL_REQUIRED(false),
  APPROVAL_MINUTES(10, 1, 24 * 60),
  /** 99.9: 43 minutes a month without writes. */
  OBJECTIVE_PERCENT(99.9),
  KEEP_RAW_DAYS(0, 0, Unit.TEN_YEARS_OF_DAYS),
  KEEP_MINUTES_DAYS(0, 0, Unit.TEN_YEARS_OF_DAYS),
  KEEP_HOURS_DAYS(0, 0, Unit.TEN_YEARS_OF_DAYS),
  HOME("never");

  /** What the bounds are told in. */
  private static final class Unit {
    static final long MINUTE = 60_000;
    static final long TEN_MINUTES = 10 * MINUTE;
    static final long DAY = 24 * 60 * MINUTE;
    static final long TEBIBYTE = 1L << 40;
    static final int TEN_YEARS_OF_DAYS = 3_660;
  }

  private final Object standard;
  private final long least;
  private final long most;

  PolicyField(Object standard) {
    this(standard, Long.MIN_VALUE, Long.MAX_VALUE);
  }

  PolicyField(Object standard, long least, long most) {
    this.standard = standard;
    this.least = least;
    this.most = most;
  }

  /** In documents, in the database and in the interface. */
  public String key() {
    return name().toLowerCase(Locale.ROOT);
  }

  public long least() {
    return least;
  }

  public long most() {
    return most;
  }

  /** As it was declared; null where it was not. */
  public @Nullable Object of(PolicyForm form) {
    return Shape.FORM.component(form, ordinal());
  }

  /** Every field as it stands in documents, by its name. */
  public static Map<String, Object> all(Policy policy) {
    Map<String, Object> all = new LinkedHashMap<>();
    for (PolicyField field : values()) {
      all.put(field.key(), field.of(policy));
    }
    return all;
  }

  private Object of(Policy policy) {
    return switch (component(policy, ordinal())) {
      case Duration duration -> duration.toMillis();
      case Response response -> response.word();
      case Object same -> same;
      case null -> throw new IllegalStateException(this + " has no value");
    };
  }

  static Policy standard() {
    return make(Shape.POLICY, field -> field.inPolicy(field.standard));
  }

  /** What the form says; where it says nothing, or a word that is none, what the other says. */
  static Policy policy(PolicyForm form, Policy otherwise) {
    return make(
        Shape.POLICY,
        field -> {
          Object declared = field.of(form);
          Object value = declared == null ? null : field.inPolicy(declared);
          return value == null ? component(otherwise, field.ordinal()) : value;
        });
  }

  static PolicyForm empty() {
    return make(Shape.FORM, _ -> null);
  }

  static PolicyForm form(Policy policy) {
    return make(Shape.FORM, field -> field.of(policy));
  }

  Policy in(Policy policy, Object other) {
    return make(
        Shape.POLICY,
        field -> field == this ? inPolicy(other) : component(policy, field.ordinal()));
  }

  PolicyForm in(PolicyForm form, @Nullable Object other) {
    boolean isLong = Shape.FORM.types().get(ordinal()) == Long.class;
    Object value = isLong && other instanceof Number number ? (Object) number.longValue() : other;
    return make(Shape.FORM, field -> field == this ? value : field.of(form));
  }

  private @Nullable Object inPolicy(Object declared) {
    Class<?> type = Shape.POLICY.types().get(ordinal());
    if (type == Duration.class && declared instanceof Number millis) {
      return Duration.ofMillis(millis.longValue());
    }
    return type == Response.class && declared instanceof String word ? Response.of(word) : declared;
  }

  private static @Nullable Object component(Policy policy, int position) {
    return Shape.POLICY.component(policy, position);
  }

  private static <T extends Record> T make(
      Shape<T> shape, Function<PolicyField, @Nullable Object> value) {
    return shape.make(Arrays.stream(values()).map(value).toArray());
  }

  /** How a record is taken apart and put together. */
  private record Shape<T extends Record>(
      Constructor<T> constructor, List<Class<?>> types, List<Method> accessors) {
    static final Shape<Policy> POLICY = of(Policy.class);
    static final Shape<PolicyForm> FORM = of(PolicyForm.class);

    static <T extends Record> Shape<T> of(Class<T> type) {
      List<RecordComponent> components = List.of(type.getRecordComponents());
      List<Class<?>> types = new ArrayList<>();
      components.forEach(component -> types.add(component.getType()));
      try {
        return new Shape<>(
            type.getConstructor(types.toArray(Class<?>[]::new)),
            types,
            components.stream().map(RecordComponent::getAccessor).toList());
      } catch (NoSuchMethodException e) {
        throw new IllegalStateException("A public record has a public constructor", e);
      }
    }

    @Nullable Object component(T record, int position) {
      try {
        return accessors.get(position).invoke(record);
      } catch (ReflectiveOperationException e) {
        throw new IllegalStateException("Accessors of a public record only return", e);
      }
    }

    T make(@Nullable Object... values) {
      try {
        return constructor.newInstance(values);
      } catch (ReflectiveOperationException e) {
        throw new IllegalStateException(
            "Not the values of a policy: " + Arrays.toString(values), e);
      }
    }
  }
}
