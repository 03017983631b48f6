package org.failoverdashboard.monitoring.internal;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.catchThrowableOfType;

import java.lang.reflect.Proxy;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.sql.SQLException;
import java.util.UUID;
import org.failoverdashboard.common.network.HostPort;
import org.failoverdashboard.common.secrets.MissingSecretException;
import org.failoverdashboard.fixtures.NodeFixtures;
import org.failoverdashboard.monitoring.api.observations.FailureKind;
import org.failoverdashboard.regions.api.inventory.Inventory;
import org.failoverdashboard.regions.api.inventory.Node;
import org.junit.jupiter.api.Test;

/** Tests connecting when a node's password file is missing, as after a failed rotation. */
class NodeConnectorTest {
  private final Inventory inventory =
      (Inventory)
          Proxy.newProxyInstance(
              Inventory.class.getClassLoader(),
              new Class<?>[] {Inventory.class},
              (_, _, _) -> {
                throw new MissingSecretException("the file cannot be read");
              });

  @Test
  void detectsClosedPortWithoutPassword() throws Exception {
    HostPort address;
    try (ServerSocket server = new ServerSocket(0, 1, InetAddress.getLoopbackAddress())) {
      address = new HostPort("127.0.0.1", server.getLocalPort());
      assertThat(failureKindAt(address)).isEqualTo(FailureKind.NO_PASSWORD);
    }
    assertThat(failureKindAt(address)).isEqualTo(FailureKind.REFUSED);
  }

  private FailureKind failureKindAt(HostPort address) {
    Node node = NodeFixtures.node(new UUID(0, 1), "eu", "eu", address);
    SQLException failure =
        catchThrowableOfType(SQLException.class, () -> new NodeConnector(inventory).open(node));
    return ConnectionFailureClassifier.classify(failure).kind();
  }
}
