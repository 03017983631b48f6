package org.failoverdashboard.monitoring.internal.simulation;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.sun.net.httpserver.HttpExchange;
import com.sun.net.httpserver.HttpServer;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.UUID;
import java.util.concurrent.CopyOnWriteArrayList;
import org.failoverdashboard.common.events.Actor;
import org.failoverdashboard.common.time.SystemTime;
import org.failoverdashboard.fixtures.FixedInventory;
import org.failoverdashboard.monitoring.ObservationScenario;
import org.failoverdashboard.monitoring.api.simulation.SimulatedFault;
import org.failoverdashboard.monitoring.api.simulation.Simulation;
import org.failoverdashboard.monitoring.api.simulation.Simulation.Place;
import org.failoverdashboard.monitoring.api.simulation.SimulationTarget;
import org.failoverdashboard.monitoring.internal.simulation.LabControlClient.LabRefusedException;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Tests fault injection against a mock lab control endpoint that knows only node n2. */
class LabFaultInjectorTest {
  private static final UUID ID = new UUID(7, 7);

  private final FixedInventory inventory =
      new FixedInventory(ObservationScenario.cluster("n1", "n2"));
  private final List<String> requests = new CopyOnWriteArrayList<>();
  private HttpServer controlServer;
  private LabFaultInjector lab;
  private String token = "secret";

  @BeforeEach
  void start(@TempDir Path directory) throws IOException {
    controlServer =
        HttpServer.create(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0), 0);
    controlServer.createContext("/", this::handleRequest);
    controlServer.start();
    Path file = directory.resolve("lab-control.properties");
    Files.writeString(
        file, "port=%d%ntoken=secret%n".formatted(controlServer.getAddress().getPort()));
    lab = new LabFaultInjector(new LabControlClient(file), inventory, new SystemTime());
  }

  @AfterEach
  void stop() {
    controlServer.stop(0);
  }

  @Test
  void nodeBelongsToLabOnlyWhenAddressMatches() {
    assertThat(lab.isLabNode("orders", "n2")).isTrue();
    assertThat(lab.isLabNode("orders", "n1")).isFalse();
    assertThat(lab.isLabNode("catalog", "n2")).isFalse();
    assertThat(lab.markLabPlaces(List.of(place("n1", false), place("n2", false))))
        .extracting(Place::real)
        .containsExactly(false, true);
    assertThat(lab.markLabPlaces(List.of(new Place("orders", "n2", "n1", false))))
        .extracting(Place::real)
        .containsExactly(false);
  }

  @Test
  void injectsFaultsOnlyIntoLabNodesUsingLabNames() throws LabRefusedException {
    Simulation simulation = simulation(List.of(place("n1", false), place("n2", true)));

    lab.injectFaults(simulation, Duration.ofSeconds(60));
    lab.removeFaults(simulation);

    assertThat(requests).filteredOn(it -> it.startsWith("POST")).hasSize(2);
    assertThat(requests)
        .anySatisfy(it ->
            assertThat(it)
                .startsWith("POST /simulate?")
                .contains("fault=lag", "lag_ms=2000", "for_ms=60000", "cluster=lab", "node=two")
                .contains("outside=here"));
    assertThat(requests).anySatisfy(it -> assertThat(it).startsWith("POST /end?id=" + ID));
  }

  @Test
  void reportsRefusalByLab() {
    assertThat(lab.isLabNode("orders", "n2")).isTrue();
    token = "another";

    assertThatThrownBy(
            () -> lab.injectFaults(simulation(List.of(place("n2", true))), Duration.ofSeconds(60)))
        .isInstanceOf(LabRefusedException.class)
        .hasMessageContaining("refused");
  }

  @Test
  void noNodeIsInLabWhenLabIsMissing(@TempDir Path emptyDirectory) {
    LabControlClient missingLab =
        new LabControlClient(emptyDirectory.resolve("lab-control.properties"));

    assertThat(new LabFaultInjector(null, inventory, new SystemTime()).isLabNode("orders", "n2"))
        .isFalse();
    assertThat(
            new LabFaultInjector(missingLab, inventory, new SystemTime()).isLabNode("orders", "n2"))
        .isFalse();
  }

  private void handleRequest(HttpExchange exchange) throws IOException {
    requests.add(exchange.getRequestMethod() + " " + exchange.getRequestURI());
    boolean authorized =
        ("Bearer " + token).equals(exchange.getRequestHeaders().getFirst("Authorization"));
    byte[] body = "{\"lab/two\": \"n2:5432\"}".getBytes(StandardCharsets.UTF_8);
    exchange.sendResponseHeaders(authorized ? 200 : 401, body.length);
    exchange.getResponseBody().write(body);
    exchange.close();
  }

  private static Place place(String node, boolean real) {
    return new Place("orders", node, null, real);
  }

  private static Simulation simulation(List<Place> places) {
    return new Simulation(
        ID,
        SimulatedFault.LAG,
        new SimulationTarget.OfRegion("here"),
        Duration.ofSeconds(2),
        Instant.EPOCH,
        Instant.EPOCH.plusSeconds(60),
        Actor.user("admin"),
        "exercise",
        places);
  }
}
