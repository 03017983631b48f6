package org.failoverdashboard.web.page;

import com.fasterxml.jackson.databind.json.JsonMapper;
import jakarta.servlet.http.Cookie;
import jakarta.servlet.http.HttpServletRequest;
import jakarta.servlet.http.HttpServletResponse;
import java.io.IOException;
import java.util.Base64;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * What a form did, shown once on the page that follows its redirect. It travels in a cookie,
 * because another instance may serve that page.
 *
 * @param warning whether the user has to check something
 * @param secret a value to copy, which no later page shows
 */
public record FormResult(
    String text, boolean warning, List<String> details, @Nullable String secret) {

  private static final String COOKIE = "failover_result";
  private static final int COOKIE_SECONDS = 30;

  /** Browsers drop a cookie above 4,096 bytes. */
  private static final int MAX_COOKIE_LENGTH = 3_900;

  /** Fits the cookie even if every character takes six bytes in JSON. */
  private static final int MAX_TEXT_LENGTH = 400;

  private static final String MORE = "The audit log has further details.";
  private static final JsonMapper JSON = new JsonMapper();

  public FormResult {
    text = text.length() > MAX_TEXT_LENGTH ? text.substring(0, MAX_TEXT_LENGTH) + " …" : text;
    details = List.copyOf(details);
  }

  static FormResult of(String text) {
    return new FormResult(text, false, List.of(), null);
  }

  static FormResult warningOf(String text) {
    return new FormResult(text, true, List.of(), null);
  }

  /** An empty text sends nothing: the sign-in page has its own messages. */
  void send(HttpServletRequest request, HttpServletResponse response) throws IOException {
    if (!text.isEmpty()) {
      response.addCookie(cookie(request, toCookieValue(), COOKIE_SECONDS));
    }
  }

  /** Returns the result that the browser carries, and makes the browser forget it. */
  static Optional<FormResult> take(HttpServletRequest request, HttpServletResponse response) {
    Optional<Cookie> sent =
        Stream.ofNullable(request.getCookies())
            .flatMap(Stream::of)
            .filter(it -> it.getName().equals(COOKIE))
            .findFirst();
    sent.ifPresent(_ -> response.addCookie(cookie(request, "", 0)));
    return sent.flatMap(it -> parse(it.getValue()));
  }

  /** Keeps as many details as fit. */
  String toCookieValue() throws IOException {
    String whole = encode(details);
    if (whole.length() <= MAX_COOKIE_LENGTH) {
      return whole;
    }
    String fitting = encode(List.of(MORE));
    for (int count = 1; ; count++) {
      String longer =
          encode(Stream.concat(details.stream().limit(count), Stream.of(MORE)).toList());
      if (longer.length() > MAX_COOKIE_LENGTH) {
        return fitting;
      }
      fitting = longer;
    }
  }

  private String encode(List<String> kept) throws IOException {
    byte[] json = JSON.writeValueAsBytes(new FormResult(text, warning, kept, secret));
    return Base64.getUrlEncoder().withoutPadding().encodeToString(json);
  }

  static Optional<FormResult> parse(String cookieValue) {
    try {
      return Optional.ofNullable(
          JSON.readValue(Base64.getUrlDecoder().decode(cookieValue), FormResult.class));
    } catch (IOException | IllegalArgumentException _) {
      return Optional.empty();
    }
  }

  private static Cookie cookie(HttpServletRequest request, String value, int seconds) {
    Cookie cookie = new Cookie(COOKIE, value);
    cookie.setHttpOnly(true);
    cookie.setSecure(request.isSecure());
    cookie.setAttribute("SameSite", "Strict");
    cookie.setPath("/");
    cookie.setMaxAge(seconds);
    return cookie;
  }
}
