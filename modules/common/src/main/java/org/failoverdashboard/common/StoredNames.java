package org.failoverdashboard.common;

import com.fasterxml.jackson.annotation.JsonProperty;
import java.lang.reflect.AnnotatedElement;
import java.lang.reflect.Field;
import java.lang.reflect.RecordComponent;
import java.util.Arrays;
import java.util.Map;
import java.util.stream.Collectors;

/**
 * The stored and published names of enum constants and record components. {@link JsonProperty} pins
 * a name, so that the code can use another.
 */
public final class StoredNames {
  private static final ClassValue<Map<String, String>> CONSTANTS =
      new ClassValue<>() {
        @Override
        protected Map<String, String> computeValue(Class<?> type) {
          return Arrays.stream(type.getFields())
              .filter(Field::isEnumConstant)
              .collect(Collectors.toMap(Field::getName, field -> pinned(field, field.getName())));
        }
      };

  private StoredNames() {}

  public static String of(Enum<?> constant) {
    return CONSTANTS
        .get(constant.getDeclaringClass())
        .getOrDefault(constant.name(), constant.name());
  }

  public static String of(RecordComponent component) {
    return pinned(component.getAccessor(), component.getName());
  }

  /**
   * Returns the constant of an enum type that is stored under this name.
   *
   * @throws IllegalArgumentException if there is none
   */
  public static <E> E parse(Class<E> type, String name) {
    return Arrays.stream(type.getEnumConstants())
        .filter(constant -> of((Enum<?>) constant).equals(name))
        .findFirst()
        .orElseThrow(
            () -> new IllegalArgumentException("Unknown " + type.getSimpleName() + ": " + name));
  }

  private static String pinned(AnnotatedElement element, String javaName) {
    JsonProperty pin = element.getAnnotation(JsonProperty.class);
    return pin == null || pin.value().isEmpty() ? javaName : pin.value();
  }
}
