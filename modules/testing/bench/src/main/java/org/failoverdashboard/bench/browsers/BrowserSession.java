package org.failoverdashboard.bench.browsers;

import java.io.IOException;
import java.net.URI;
import java.net.URLEncoder;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.Map;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import org.failoverdashboard.common.network.BoundedHttpClient;
import org.failoverdashboard.launcher.LauncherException;

/**
 * A signed-in browser session. The cookie avoids the cost of hashing a password for every request.
 *
 * @param program the base URL
 * @param cookie name and value
 */
public record BrowserSession(URI program, String cookie) {

  /** A script of the page adds it to the form when that is sent. */
  private static final Pattern NONCE_PATTERN =
      Pattern.compile("PrimeFaces.csp.init\\('([^']*)'\\)");

  public static BrowserSession signIn(URI baseUri, String password) {
    URI loginUri = baseUri.resolve("/login.xhtml");
    try (BoundedHttpClient http = BoundedHttpClient.create()) {
      HttpResponse<String> loginPage =
          http.send(HttpRequest.newBuilder(loginUri).timeout(Duration.ofMinutes(1)).build());
      HttpRequest request =
          HttpRequest.newBuilder(loginUri)
              .timeout(Duration.ofMinutes(1))
              .header("Content-Type", "application/x-www-form-urlencoded")
              .POST(
                  HttpRequest.BodyPublishers.ofString(
                      encodeForm(loginForm(loginPage.body(), password))))
              .build();
      HttpResponse<Void> response = http.sendDiscardingBody(request);
      return response.headers().allValues("Set-Cookie").stream()
          .filter(cookie -> cookie.startsWith("failover_token="))
          .findFirst()
          .map(cookie -> new BrowserSession(baseUri, cookie.substring(0, cookie.indexOf(';'))))
          .orElseThrow(() ->
              new LauncherException(
                  "Cannot sign in as the administrator: HTTP status " + response.statusCode()));
    } catch (IOException e) {
      throw new LauncherException("Cannot sign in at " + baseUri + ": " + e.getMessage(), e);
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
      throw new LauncherException("Interrupted while signing in", e);
    }
  }

  private static Map<String, String> loginForm(String page, String password) {
    Matcher nonceMatcher = NONCE_PATTERN.matcher(page);
    if (!nonceMatcher.find()) {
      throw new LauncherException("The sign-in page has no nonce.");
    }
    return Map.of(
        "form:user", "admin",
        "form:password", password,
        "form:next", "/",
        "form:enter", "",
        "form_SUBMIT", "1",
        "primefaces.nonce", nonceMatcher.group(1),
        "jakarta.faces.ViewState", "stateless");
  }

  private static String encodeForm(Map<String, String> form) {
    return form.entrySet().stream()
        .map(field ->
            URLEncoder.encode(field.getKey(), StandardCharsets.UTF_8)
                + "="
                + URLEncoder.encode(field.getValue(), StandardCharsets.UTF_8))
        .collect(Collectors.joining("&"));
  }
}
