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
  private static final String CLUSTERS = "/clusters/{";

  /** Caches the rule of each resource method, which is found by reflection. */
  private static final Map<Found, Asked> KNOWN = new ConcurrentHashMap<>();

  private record Found(Class<?> type, Method method) {}

  private record Asked(String template, String words, Optional<AccessRule> operation) {}

  @Context private ResourceInfo resource;
  @Context private HttpServletRequest request;
  @Inject private Authorizer authorizer;
  @Inject private PermissionHolders holders;

  @Override
  public void filter(ContainerRequestContext context) {
    Asked asked = asked(resource.getResourceClass(), resource.getResourceMethod());
    Identity who =
        RequestIdentity.in(request)
            .orElseThrow(() -> new IllegalStateException("The REST request is not authenticated"));
    String cluster = cluster(asked.template(), context);
    AccessDecision verdict = authorizer.check(who, asked.operation(), asked.words(), cluster);
    AccessDeniedResponses.of(verdict, () -> holders.advice(asked.operation(), cluster))
        .ifPresent(problem -> context.abortWith(answer(problem)));
  }

  private static Asked asked(Class<?> type, Method method) {
    return KNOWN.computeIfAbsent(
        new Found(type, method),
        _ -> {
          String template = template(type, method);
          String verb = methods(method).findFirst().orElse("");
          return new Asked(template, verb + " " + template, PermissionTable.rest(verb, template));
        });
  }

  private Response answer(Problem problem) {
    return Response.status(problem.status())
        .type(Problem.MEDIA_TYPE)
        .entity(problem.at(request.getRequestURI()))
        .build();
  }

  /** Finds the cluster parameter by position, because resources name it differently. */
  private static @Nullable String cluster(String template, ContainerRequestContext context) {
    if (!template.startsWith(CLUSTERS)) {
      return null;
    }
    String name = template.substring(CLUSTERS.length(), template.indexOf('}'));
    return context.getUriInfo().getPathParameters().getFirst(name);
  }

  /** Returns the path template of a resource method, such as {@code /regions/{code}}. */
  static String template(Class<?> type, Method method) {
    String path =
        Stream.of(type.getAnnotation(Path.class), method.getAnnotation(Path.class))
            .flatMap(Stream::ofNullable)
            .map(Path::value)
            .flatMap(value -> Stream.of(value.split("/", -1)))
            .filter(part -> !part.isEmpty())
            .reduce("", (all, part) -> all + "/" + part);
    return path.isEmpty() ? "/" : path;
  }

  /** Returns the annotated HTTP methods. A HEAD request may match a GET method. */
  static Stream<String> methods(Method method) {
    return List.of(method.getAnnotations()).stream()
        .map(annotation -> annotation.annotationType().getAnnotation(HttpMethod.class))
        .flatMap(each -> Optional.ofNullable(each).stream())
        .map(HttpMethod::value);
  }
}
