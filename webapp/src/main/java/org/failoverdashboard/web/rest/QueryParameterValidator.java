package org.failoverdashboard.web.rest;

import jakarta.annotation.Priority;
import jakarta.ws.rs.BeanParam;
import jakarta.ws.rs.Priorities;
import jakarta.ws.rs.QueryParam;
import jakarta.ws.rs.container.ContainerRequestContext;
import jakarta.ws.rs.container.ContainerRequestFilter;
import jakarta.ws.rs.container.ResourceInfo;
import jakarta.ws.rs.core.Context;
import jakarta.ws.rs.ext.Provider;
import java.lang.reflect.Method;
import java.lang.reflect.Parameter;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.ConcurrentHashMap;
import java.util.stream.Stream;
import org.failoverdashboard.common.errors.InvalidInputException;
import org.failoverdashboard.common.errors.InvalidInputException.Violation;
import org.jspecify.annotations.Nullable;

/**
 * Rejects unknown query parameters and malformed boolean or integer values. JAX-RS would execute a
 * request with {@code dryrun=true} or {@code dry_run=yes}, and return 404 for a malformed number
 * (Jakarta RESTful Web Services 3.1, 3.2).
 */
@Provider
@Priority(Priorities.USER)
public class QueryParameterValidator implements ContainerRequestFilter {
  /** The parameters of each method of a resource with their types, found by reflection once. */
  private static final Map<Method, Map<String, Class<?>>> PARAMETERS_BY_METHOD =
      new ConcurrentHashMap<>();

  @Context private ResourceInfo resource;

  @Override
  public void filter(ContainerRequestContext context) {
    Map<String, Class<?>> parameterTypes =
        PARAMETERS_BY_METHOD.computeIfAbsent(
            resource.getResourceMethod(), QueryParameterValidator::declaredParameters);
    List<Violation> violations =
        validateParameters(parameterTypes, context.getUriInfo().getQueryParameters());
    InvalidInputException.throwIfAny(violations);
  }

  static List<Violation> validateParameters(
      Map<String, Class<?>> parameterTypes, Map<String, List<String>> query) {
    List<Violation> violations = new ArrayList<>();
    query.forEach((name, values) -> {
      String error = validateParameters(parameterTypes, name, values);
      if (error != null) {
        violations.add(new Violation(name, error));
      }
    });
    return violations;
  }

  private static @Nullable String validateParameters(
      Map<String, Class<?>> parameterTypes, String name, List<String> values) {
    Class<?> parameterType = parameterTypes.get(name);
    if (parameterType == null) {
      return parameterTypes.isEmpty()
          ? "is not a known parameter; this URL accepts no parameters"
          : "is not a known parameter; valid parameters: "
              + String.join(", ", parameterTypes.keySet());
    }
    if (parameterType == boolean.class || parameterType == Boolean.class) {
      return checkPattern("(?i)true|false", "true or false", values);
    }
    return parameterType == Integer.class
        ? checkPattern("[-+]?[0-9]{1,9}", "a whole number of at most 9 digits", values)
        : null;
  }

  private static @Nullable String checkPattern(
      String pattern, String description, List<String> values) {
    return values.stream().allMatch(value -> value.matches(pattern))
        ? null
        : "must be %s, was %s".formatted(description, String.join(", ", values));
  }

  static Map<String, Class<?>> declaredParameters(Method method) {
    Map<String, Class<?>> parameterTypes = new TreeMap<>();
    for (Parameter parameter : method.getParameters()) {
      QueryParam queryParam = parameter.getAnnotation(QueryParam.class);
      if (queryParam != null) {
        parameterTypes.put(queryParam.value(), parameter.getType());
      } else if (parameter.isAnnotationPresent(BeanParam.class)) {
        Stream.of(parameter.getType().getDeclaredFields())
            .filter(field -> field.isAnnotationPresent(QueryParam.class))
            .forEach(field ->
                parameterTypes.put(field.getAnnotation(QueryParam.class).value(), field.getType()));
      }
    }
    return parameterTypes;
  }
}
