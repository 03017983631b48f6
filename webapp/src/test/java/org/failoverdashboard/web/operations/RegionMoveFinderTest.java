package org.failoverdashboard.web.operations;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.failoverdashboard.fixtures.Records.with;

import java.lang.reflect.Proxy;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.UUID;
import org.failoverdashboard.common.errors.InvalidInputException;
import org.failoverdashboard.common.events.Actor;
import org.failoverdashboard.common.time.Time;
import org.failoverdashboard.core.api.IncidentPhase;
import org.failoverdashboard.failover.api.RegionMove;
import org.failoverdashboard.failover.api.RegionMove.Kind;
import org.failoverdashboard.failover.api.RegionMove.Progress;
import org.failoverdashboard.failover.api.RegionMoveService;
import org.failoverdashboard.history.api.incidents.Incident;
import org.failoverdashboard.history.api.incidents.IncidentService;
import org.failoverdashboard.regions.api.inventory.Inventory;
import org.junit.jupiter.api.Test;

class RegionMoveFinderTest {
  private static final Instant START = Instant.parse("2026-11-24T12:00:00Z");
  private static final RegionMove EVACUATION = regionMove(Kind.EVACUATE);
  private static final RegionMove FAILBACK = regionMove(Kind.RETURN);
  private static final Incident LEDGER_INCIDENT = failover("ledger", 0);
  private static final Incident SHOP_INCIDENT = failover("shop", 10);

  private final List<String> calls = new ArrayList<>();
  private final RegionMoveFinder regionMoveFinder =
      new RegionMoveFinder(
          fake(
              RegionMoveService.class,
              Map.of("moves", List.of(FAILBACK, EVACUATION), "move", Optional.empty())),
          fake(
              IncidentService.class,
              Map.of(
                  "recent", List.of(SHOP_INCIDENT, LEDGER_INCIDENT),
                  "page", List.of(SHOP_INCIDENT, LEDGER_INCIDENT),
                  "incident", Optional.of(LEDGER_INCIDENT))),
          fake(Inventory.class, Map.of("regions", List.of(), "clusters", List.of())),
          fake(Time.class, Map.of("now", START.plusSeconds(9))));

  @Test
  void listsRegionLossesOnlyWhenRequested() {
    assertThat(regionMoveFinder.listNewest(null)).containsExactly(FAILBACK, EVACUATION);
    assertThat(regionMoveFinder.listNewest("EVACUATE")).containsExactly(EVACUATION);
    assertThat(regionMoveFinder.listNewest("LOSS"))
        .extracting(RegionMove::kind)
        .containsExactly(Kind.LOSS);
    assertThatThrownBy(() -> regionMoveFinder.listNewest("loss"))
        .isInstanceOf(InvalidInputException.class)
        .hasMessageContaining("must be EVACUATE, RETURN or LOSS, or be left out, was loss");
  }

  @Test
  void buildsRegionLossFromLoadedIncidents() {
    assertThat(regionMoveFinder.find(SHOP_INCIDENT.id()).orElseThrow().outages()).hasSize(2);

    assertThat(calls).containsOnlyOnce("incident").containsOnlyOnce("page");
  }

  private static RegionMove regionMove(Kind kind) {
    return new RegionMove(
        new UUID(0, kind.ordinal()),
        kind,
        false,
        "eu-1",
        List.of("eu-1"),
        "new racks",
        Actor.rule("test"),
        START,
        Progress.DONE,
        false,
        false,
        START,
        List.of());
  }

  private <T> T fake(Class<T> type, Map<String, Object> returnValues) {
    return type.cast(
        Proxy.newProxyInstance(
            type.getClassLoader(),
            new Class<?>[] {type},
            (_, method, _) -> {
              calls.add(method.getName());
              return returnValues.get(method.getName());
            }));
  }

  private static Incident failover(String cluster, long offsetMs) {
    Instant start = START.plusMillis(offsetMs);
    Instant end = start.plusMillis(900);
    Incident incident =
        new Incident(
            new UUID(start.toEpochMilli() << 16, 0),
            cluster,
            Incident.Kind.FAILOVER,
            Incident.State.RESOLVED,
            start,
            end,
            "old",
            "new",
            900L,
            0L,
            List.of(new Incident.Phase(IncidentPhase.WRITABLE, end, 900, "writable")));
    return with(with(incident, Incident::lossExcluded, true), Incident::region, "eu-1");
  }
}
