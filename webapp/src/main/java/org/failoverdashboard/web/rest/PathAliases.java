package org.failoverdashboard.web.rest;

import jakarta.ws.rs.container.ContainerRequestContext;
import jakarta.ws.rs.container.ContainerRequestFilter;
import jakarta.ws.rs.container.PreMatching;
import jakarta.ws.rs.core.UriInfo;
import jakarta.ws.rs.ext.Provider;
import java.net.URI;
import java.util.List;
import java.util.regex.Pattern;

/**
 * Serves the standard names of REST paths that were first published under another name.
 *
 * <p>The path is rewritten before JAX-RS selects a resource, so both names have the same
 * permissions, limits and metrics.
 */
@Provider
@PreMatching
public class PathAliases implements ContainerRequestFilter {
  private static final List<Alias> ALIASES =
      List.of(
          new Alias("", "users", "people"),
          new Alias("", "instances", "observers"),
          new Alias("", "circuit-breaker", "storm-brake"),
          new Alias("", "node-setup", "admission"),
          new Alias("", "scheduled-switchovers", "appointments"),
          new Alias("alerting/", "recipients", "hearers"),
          new Alias("clusters/*/", "scheduled-switchovers", "appointments"),
          new Alias("clusters/*/", "synchronous-replication", "lose-nothing"),
          new Alias("clusters/*/appointments/*/", "cancel", "call-off"),
          new Alias("clusters/*/nodes/*/", "privileges", "rights"),
          new Alias("incidents/*/", "acknowledge", "take"),
          new Alias("moves/*/", "pause", "hold"),
          new Alias("moves/*/", "resume", "go-on"),
          new Alias("moves/*/", "retry", "try-again"));

  /** Two names of one path segment. In its parent path, {@code *} matches any one segment. */
  private record Alias(Pattern segment, String standard, String original) {
    Alias(String parent, String standardName, String originalName) {
      this(
          Pattern.compile(
              "^(/%s)(?:%s|%s)(?=[/;]|$)"
                  .formatted(parent.replace("*", "[^/]+"), standardName, originalName)),
          standardName,
          originalName);
    }

    String rewrite(String path, String name) {
      return segment.matcher(path).replaceFirst("$1" + name);
    }
  }

  @Override
  public void filter(ContainerRequestContext request) {
    UriInfo uri = request.getUriInfo();
    URI requestUri = uri.getRequestUri();
    URI originalUri = toOriginal(uri.getBaseUri(), requestUri);
    if (!originalUri.equals(requestUri)) {
      request.setRequestUri(originalUri);
    }
  }

  /** Returns the URI that the resources declare. Percent-encoding and the query are preserved. */
  static URI toOriginal(URI baseUri, URI requestUri) {
    String baseUrl = baseUri.toString().replaceFirst("/$", "");
    String requestUrl = requestUri.toString();
    if (!requestUrl.startsWith(baseUrl)) {
      return requestUri;
    }
    int queryIndex = requestUrl.contains("?") ? requestUrl.indexOf('?') : requestUrl.length();
    String path = requestUrl.substring(baseUrl.length(), queryIndex);
    for (Alias alias : ALIASES) {
      path = alias.rewrite(path, alias.original());
    }
    return URI.create(baseUrl + path + requestUrl.substring(queryIndex));
  }

  /** Returns the standard form of a path below {@code /api/v1}. */
  public static String toStandard(String originalPath) {
    String standardPath = originalPath;
    for (Alias alias : ALIASES.reversed()) {
      standardPath = alias.rewrite(standardPath, alias.standard());
    }
    return standardPath;
  }
}
