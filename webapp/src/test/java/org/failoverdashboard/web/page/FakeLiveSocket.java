package org.failoverdashboard.web.page;

import com.microsoft.playwright.WebSocketRoute;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/** Replaces the server's WebSocket with messages from the test. */
final class FakeLiveSocket {
  private final AtomicReference<@Nullable WebSocketRoute> socket = new AtomicReference<>();

  /**
   * From the next page on.
   *
   * @param snapshot the first message of every page
   */
  FakeLiveSocket(DashboardBrowser dashboardBrowser, Supplier<String> snapshot) {
    dashboardBrowser
        .page()
        .routeWebSocket(
            "**/ws/v1/live**",
            route -> {
              socket.set(route);
              route.send(snapshot.get());
            });
  }

  void push(String message) {
    WebSocketRoute route = socket.get();
    if (route != null) {
      route.send(message);
    }
  }
}
