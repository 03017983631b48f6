package org.failoverdashboard.web.access;

import jakarta.annotation.Priority;
import jakarta.inject.Inject;
import jakarta.servlet.http.HttpServletRequest;
import jakarta.ws.rs.HttpMethod;
import jakarta.ws.rs.Path;
import jakarta.ws.rs.Priorities;
import jakarta.ws.rs.container.ContainerRequestContext;
import jakarta.ws.rs.container.ContainerRequestFilter;
import jakarta.ws.rs.container.ResourceInfo;
import jakarta.ws.rs.core.Context;
import jakarta.ws.rs.core.Response;
import jakarta.ws.rs.ext.Provider;
import java.lang.reflect.Method;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.ConcurrentHashMap;
import java.util.stream.Stream;
import org.failoverdashboard.access.api.Identity;
import org.failoverdashboard.web.access.Authorizer.AccessDecision;
import org.failoverdashboard.web.problem.Problem;
import org.failoverdashboard.web.security.RequestIdentity;
import org.jspecify.annotations.Nullable;

/**
 * Authorizes every REST request. It uses the resource method that JAX-RS matched and never parses
 * the URL itself.
 */
@Provider
@Priority(Priorities.AUTHORIZATION)
public class RestAuthorizationFilter implements ContainerRequestFilter {
  private static final String CLUSTER_PATH_PREFIX = "/clusters/{";

  /** Caches the rule of each resource method, which is found by reflection. */
  private static final Map<Found, Asked> ENDPOINT_CACHE = new ConcurrentHashMap<>();

  private record Found(Class<?> type, Method method) {}

  private record Asked(String template, String words, Optional<AccessRule> operation) {}

  @Context private ResourceInfo resource;
  @Context private HttpServletRequest request;
  @Inject private Authorizer authorizer;
  @Inject private PermissionHolders holders;

  @Override
  public void filter(ContainerRequestContext context) {
    Asked asked = resolveEndpoint(resource.getResourceClass(), resource.getResourceMethod());
    Identity identity =
        RequestIdentity.in(request)
            .orElseThrow(() -> new IllegalStateException("The REST request is not authenticated"));
    String cluster = clusterName(asked.template(), context);
    AccessDecision decision = authorizer.check(identity, asked.operation(), asked.words(), cluster);
    AccessDeniedResponses.toProblem(decision, () -> holders.advice(asked.operation(), cluster))
        .ifPresent(problem -> context.abortWith(toResponse(problem)));
  }

  private static Asked resolveEndpoint(Class<?> type, Method method) {
    return ENDPOINT_CACHE.computeIfAbsent(
        new Found(type, method),
        _ -> {
          String template = pathTemplate(type, method);
          String verb = httpMethods(method).findFirst().orElse("");
          return new Asked(template, verb + " " + template, PermissionTable.rest(verb, template));
        });
  }

  private Response toResponse(Problem problem) {
    return Response.status(problem.status())
        .type(Problem.MEDIA_TYPE)
        .entity(problem.at(request.getRequestURI()))
        .build();
  }

  /** Finds the cluster parameter by position, because resources name it differently. */
  private static @Nullable String clusterName(String template, ContainerRequestContext context) {
    if (!template.startsWith(CLUSTER_PATH_PREFIX)) {
      return null;
    }
    String parameterName = template.substring(CLUSTER_PATH_PREFIX.length(), template.indexOf('}'));
    return context.getUriInfo().getPathParameters().getFirst(parameterName);
  }

  /** Returns the path template of a resource method, such as {@code /regions/{code}}. */
  static String pathTemplate(Class<?> type, Method method) {
    String path =
        Stream.of(type.getAnnotation(Path.class), method.getAnnotation(Path.class))
            .flatMap(Stream::ofNullable)
            .map(Path::value)
            .flatMap(value -> Stream.of(value.split("/", -1)))
            .filter(segment -> !segment.isEmpty())
            .reduce("", (joined, segment) -> joined + "/" + segment);
    return path.isEmpty() ? "/" : path;
  }

  /** Returns the annotated HTTP methods. A HEAD request may match a GET method. */
  static Stream<String> httpMethods(Method method) {
    return List.of(method.getAnnotations()).stream()
        .map(annotation -> annotation.annotationType().getAnnotation(HttpMethod.class))
        .flatMap(httpMethod -> Optional.ofNullable(httpMethod).stream())
        .map(HttpMethod::value);
  }
}
