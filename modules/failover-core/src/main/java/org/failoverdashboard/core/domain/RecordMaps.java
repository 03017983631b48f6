package org.failoverdashboard.core.domain;

import java.lang.reflect.InvocationTargetException;
import java.lang.reflect.ParameterizedType;
import java.lang.reflect.RecordComponent;
import java.lang.reflect.Type;
import java.time.Duration;
import java.time.Instant;
import java.util.Arrays;
import java.util.Collection;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.UUID;
import org.failoverdashboard.regions.api.policy.Policy;
import org.jspecify.annotations.Nullable;

/**
 * Converts records to and from maps keyed by component name. Durations become nanoseconds, nulls
 * are omitted, and a member of a sealed type also stores its simple name. These names are stored
 * data; {@code StoredNamesTest} pins them.
 *
 * <p>Two components of a record that refer to the same object do so again after reading, because
 * some rules compare observations by identity.
 */
public final class RecordMaps {
  private static final String IS = "is";
  private static final String SAME = "same";

  /** Cached, because reflection creates new components and accessors on every call. */
  private static final ClassValue<Shape> SHAPES =
      new ClassValue<>() {
        @Override
        protected Shape computeValue(Class<?> type) {
          return new Shape(
              List.of(type.getRecordComponents()),
              Arrays.stream(type.getInterfaces()).anyMatch(Class::isSealed));
        }
      };

  /**
   * @param named whether the record's name is stored, because it implements a sealed type
   */
  private record Shape(List<RecordComponent> components, boolean named) {}

  private RecordMaps() {}

  public static Map<String, Object> write(Record written) {
    Map<String, Object> map = new LinkedHashMap<>();
    Map<String, Object> before = new LinkedHashMap<>();
    Shape shape = SHAPES.get(written.getClass());
    for (RecordComponent component : shape.components()) {
      Object value = value(component, written);
      if (value == null) {
        continue;
      }
      String same = value instanceof Record ? nameOf(before, value) : null;
      map.put(component.getName(), same == null ? plain(value) : Map.of(SAME, same));
      before.put(component.getName(), value);
    }
    if (shape.named()) {
      map.put(IS, written.getClass().getSimpleName());
    }
    return map;
  }

  /**
   * @throws IllegalArgumentException if the map does not describe a record of this type
   */
  public static <T extends Record> T read(Map<?, ?> map, Class<T> type) {
    return type.cast(record(map, type));
  }

  private static @Nullable String nameOf(Map<String, Object> before, Object value) {
    return before.entrySet().stream()
        .filter(entry -> entry.getValue() == value)
        .map(Map.Entry::getKey)
        .findFirst()
        .orElse(null);
  }

  private static Object plain(Object value) {
    return switch (value) {
      case Record inner -> write(inner);
      case Collection<?> all -> all.stream().map(RecordMaps::plain).toList();
      case Enum<?> constant -> constant.name();
      case Duration duration -> duration.toNanos();
      case Number number -> number;
      case Boolean truth -> truth;
      case Instant at -> at.toString();
      case UUID id -> id.toString();
      case String text -> text;
      default -> throw new IllegalArgumentException("Unsupported value type: " + value.getClass());
    };
  }

  private static Record record(Map<?, ?> map, Class<?> type) {
    List<RecordComponent> components = SHAPES.get(type).components();
    Map<String, @Nullable Object> values = new LinkedHashMap<>();
    for (RecordComponent component : components) {
      Object given = map.get(component.getName());
      Object value =
          given instanceof Map<?, ?> inner && inner.get(SAME) instanceof String same
              ? values.get(same)
              : given == null && type == Policy.class
                  ? value(component, Policy.FASTEST) // the snapshot predates this field
                  : typed(given, component.getGenericType());
      if (value == null && !component.getAnnotatedType().isAnnotationPresent(Nullable.class)) {
        throw new IllegalArgumentException(type.getSimpleName() + " is missing " + component);
      }
      values.put(component.getName(), value);
    }
    Class<?>[] types = components.stream().map(RecordComponent::getType).toArray(Class<?>[]::new);
    try {
      return (Record) type.getConstructor(types).newInstance(values.values().toArray());
    } catch (ReflectiveOperationException | IllegalArgumentException | NullPointerException e) {
      Throwable because = e instanceof InvocationTargetException ? e.getCause() : e;
      throw new IllegalArgumentException("Invalid " + type.getSimpleName() + ": " + because, e);
    }
  }

  private static @Nullable Object typed(@Nullable Object given, Type type) {
    if (type instanceof ParameterizedType collection) {
      List<@Nullable Object> all =
          given instanceof List<?> list
              ? list.stream()
                  .<@Nullable Object>map(
                      each -> typed(each, collection.getActualTypeArguments()[0]))
                  .toList()
              : List.of();
      return collection.getRawType() == List.class ? all : new LinkedHashSet<>(all);
    }
    return given == null ? absent((Class<?>) type) : single(given, (Class<?>) type);
  }

  /** Returns the value of a component that an earlier version did not write. */
  private static @Nullable Object absent(Class<?> type) {
    if (type == boolean.class) {
      return false;
    }
    if (type == int.class) {
      return 0;
    }
    if (type == double.class) {
      return 0.0;
    }
    return type == long.class ? 0L : null;
  }

  private static Object single(Object given, Class<?> type) {
    if (given instanceof Map<?, ?> map) {
      return record(map, type.isSealed() ? permitted(map, type) : type);
    }
    if (type.isEnum()) {
      return constant(given, type);
    }
    if (given instanceof Number number) {
      return number(number, type);
    }
    if (type == Instant.class) {
      return Instant.parse(given.toString());
    }
    return type == UUID.class ? UUID.fromString(given.toString()) : given;
  }

  private static Object number(Number number, Class<?> type) {
    if (type == int.class || type == Integer.class) {
      return number.intValue();
    }
    if (type == double.class) {
      return number.doubleValue();
    }
    return type == Duration.class ? Duration.ofNanos(number.longValue()) : number.longValue();
  }

  private static Class<?> permitted(Map<?, ?> map, Class<?> type) {
    return Arrays.stream(type.getPermittedSubclasses())
        .filter(each -> each.getSimpleName().equals(map.get(IS)))
        .findFirst()
        .orElseThrow(() ->
            new IllegalArgumentException("Unknown " + type.getSimpleName() + ": " + map.get(IS)));
  }

  private static Object constant(Object name, Class<?> type) {
    return Arrays.stream(type.getEnumConstants())
        .filter(each -> ((Enum<?>) each).name().equals(name))
        .findFirst()
        .orElseThrow(
            () -> new IllegalArgumentException("Unknown " + type.getSimpleName() + ": " + name));
  }

  private static @Nullable Object value(RecordComponent component, Record of) {
    try {
      return component.getAccessor().invoke(of);
    } catch (ReflectiveOperationException impossible) {
      throw new IllegalStateException("Cannot read " + Objects.toString(component), impossible);
    }
  }
}
