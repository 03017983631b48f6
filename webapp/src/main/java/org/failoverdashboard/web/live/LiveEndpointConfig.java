package org.failoverdashboard.web.live;

import jakarta.websocket.Endpoint;
import jakarta.websocket.server.ServerApplicationConfig;
import jakarta.websocket.server.ServerEndpointConfig;
import java.util.List;
import java.util.Set;

/** Registers the WebSocket endpoint with the container. */
public class LiveEndpointConfig implements ServerApplicationConfig {
  public static final String PATH = "/ws/v1/live";

  @Override
  public Set<ServerEndpointConfig> getEndpointConfigs(
      Set<Class<? extends Endpoint>> endpointClasses) {
    return Set.of(
        ServerEndpointConfig.Builder.create(LiveEndpoint.class, PATH)
            .subprotocols(List.of(WebSocketFrame.PACKED_PROTOCOL))
            .build());
  }

  @Override
  public Set<Class<?>> getAnnotatedEndpointClasses(Set<Class<?>> scannedClasses) {
    return scannedClasses;
  }
}
