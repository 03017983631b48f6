package org.failoverdashboard.web.security;

import static org.assertj.core.api.Assertions.assertThat;

import jakarta.servlet.http.HttpServletRequest;
import java.lang.reflect.Proxy;
import java.util.Map;
import java.util.Objects;
import org.failoverdashboard.web.security.DashboardAuthenticationMechanism.SameOrigin;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;

class SameOriginTest {
  private static final boolean WITH_COOKIE = true;

  @Test
  void allowsCrossSiteReads() {
    assertThat(isCrossOrigin("GET", WITH_COOKIE, Map.of("Sec-Fetch-Site", "cross-site"))).isFalse();
  }

  @Test
  void rejectsCrossSiteWrites() {
    assertThat(isCrossOrigin("POST", WITH_COOKIE, Map.of("Sec-Fetch-Site", "cross-site"))).isTrue();
    assertThat(isCrossOrigin("DELETE", WITH_COOKIE, Map.of("Sec-Fetch-Site", "same-site")))
        .isTrue();
    assertThat(isCrossOrigin("PUT", !WITH_COOKIE, Map.of("Origin", "https://elsewhere.example")))
        .isTrue();
    assertThat(isCrossOrigin("POST", WITH_COOKIE, Map.of("Origin", "null"))).isTrue();
    assertThat(isCrossOrigin("POST", WITH_COOKIE, Map.of("Origin", "%%%"))).isTrue();
  }

  @Test
  void rejectsCrossSiteWebSocketHandshake() {
    Map<String, String> handshake =
        Map.of("Upgrade", "websocket", "Origin", "https://elsewhere.example");

    assertThat(isCrossOrigin("GET", WITH_COOKIE, handshake)).isTrue();
  }

  @Test
  void allowsSameOriginRequests() {
    assertThat(isCrossOrigin("POST", WITH_COOKIE, Map.of("Sec-Fetch-Site", "same-origin")))
        .isFalse();
    assertThat(isCrossOrigin("POST", WITH_COOKIE, Map.of("Origin", "https://here.example:9443")))
        .isFalse();
  }

  @Test
  void cookieAuthenticatedScriptMustSendMarkerHeader() {
    assertThat(isCrossOrigin("POST", WITH_COOKIE, Map.of())).isTrue();
    assertThat(isCrossOrigin("POST", WITH_COOKIE, Map.of("X-Requested-With", "script"))).isFalse();
    assertThat(isCrossOrigin("POST", !WITH_COOKIE, Map.of())).isFalse();
  }

  private static boolean isCrossOrigin(String method, boolean cookie, Map<String, String> headers) {
    return SameOrigin.crossOrigin(request(method, headers), cookie);
  }

  /** Knows its method and headers, and nothing else. */
  private static HttpServletRequest request(String method, Map<String, String> headers) {
    return (HttpServletRequest)
        Proxy.newProxyInstance(
            SameOriginTest.class.getClassLoader(),
            new Class<?>[] {HttpServletRequest.class},
            (proxy, invokedMethod, arguments) ->
                switch (invokedMethod.getName()) {
                  case "getMethod" -> method;
                  case "getHeader" -> header(headers, Objects.requireNonNull(arguments)[0]);
                  default -> throw new UnsupportedOperationException(invokedMethod.getName());
                });
  }

  private static @Nullable Object header(Map<String, String> headers, Object name) {
    return name.equals("Host") ? "here.example:9443" : headers.get(name);
  }
}
