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
    URI target = toOriginal(uri.getBaseUri(), requestUri);
    if (!target.equals(requestUri)) {
      request.setRequestUri(target);
    }
  }

  /** Returns the URI that the resources declare. Percent-encoding and the query are preserved. */
  static URI toOriginal(URI baseUri, URI requestUri) {
    String root = baseUri.toString().replaceFirst("/$", "");
    String uri = requestUri.toString();
    if (!uri.startsWith(root)) {
      return requestUri;
    }
    int query = uri.contains("?") ? uri.indexOf('?') : uri.length();
    String path = uri.substring(root.length(), query);
    for (Alias alias : ALIASES) {
      path = alias.rewrite(path, alias.original());
    }
    return URI.create(root + path + uri.substring(query));
  }

  /** Returns the standard form of a path below {@code /api/v1}. */
  public static String toStandard(String originalPath) {
    String path = originalPath;
    for (Alias alias : ALIASES.reversed()) {
      path = alias.rewrite(path, alias.standard());
    }
    return path;
  }
}
