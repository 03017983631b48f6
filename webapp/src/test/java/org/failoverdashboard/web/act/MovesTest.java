package org.failoverdashboard.web.act;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.lang.reflect.Proxy;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.UUID;
import org.failoverdashboard.failover.api.MoveService;
import org.failoverdashboard.failover.api.RegionMove;
import org.failoverdashboard.failover.api.RegionMove.Kind;
import org.failoverdashboard.failover.api.RegionMove.Progress;
import org.failoverdashboard.history.api.incidents.Incident;
import org.failoverdashboard.history.api.incidents.Incidents;
import org.failoverdashboard.regions.api.errors.InvalidInputException;
import org.failoverdashboard.regions.api.events.Actor;
import org.failoverdashboard.regions.api.inventory.Inventory;
import org.failoverdashboard.regions.api.time.Time;
import org.junit.jupiter.api.Test;

class MovesTest {
  private static final RegionMove EMPTIED = order(Kind.EVACUATE);
  private static final RegionMove HOME = order(Kind.RETURN);
  private static final Incident ONE = LostRegionsTest.replaced("ledger", "eu-1", 0, 900);
  private static final Incident OTHER = LostRegionsTest.replaced("shop", "eu-1", 10, 900);

  private final List<String> asked = new ArrayList<>();
  private final Moves moves =
      new Moves(
          fake(
              MoveService.class, Map.of("moves", List.of(HOME, EMPTIED), "move", Optional.empty())),
          fake(
              Incidents.class,
              Map.of(
                  "recent", List.of(OTHER, ONE),
                  "page", List.of(OTHER, ONE),
                  "incident", Optional.of(ONE))),
          fake(Inventory.class, Map.of("regions", List.of(), "clusters", List.of())),
          fake(Time.class, Map.of("now", LostRegionsTest.AT.plusSeconds(9))));

  @Test
  void lossesStandAmongOrdersForNobodyWhoDidNotAskForThem() {
    assertThat(moves.newest(null)).containsExactly(HOME, EMPTIED);
    assertThat(moves.newest("EVACUATE")).containsExactly(EMPTIED);
    assertThat(moves.newest("LOSS")).extracting(RegionMove::kind).containsExactly(Kind.LOSS);
    assertThatThrownBy(() -> moves.newest("loss"))
        .isInstanceOf(InvalidInputException.class)
        .hasMessageContaining("must be EVACUATE, RETURN or LOSS, or be left out, was loss");
  }

  @Test
  void aLossIsToldFromTheIncidentsThatWereReadForIt() {
    assertThat(moves.find(OTHER.id()).orElseThrow().outages()).hasSize(2);

    assertThat(asked).containsOnlyOnce("incident").containsOnlyOnce("page");
  }

  private static RegionMove order(Kind kind) {
    return new RegionMove(
        new UUID(0, kind.ordinal()),
        kind,
        false,
        "eu-1",
        List.of("eu-1"),
        "new racks",
        Actor.rule("test"),
        LostRegionsTest.AT,
        Progress.DONE,
        false,
        false,
        LostRegionsTest.AT,
        List.of());
  }

  private <T> T fake(Class<T> type, Map<String, Object> answers) {
    return type.cast(
        Proxy.newProxyInstance(
            type.getClassLoader(),
            new Class<?>[] {type},
            (_, method, _) -> {
              asked.add(method.getName());
              return answers.get(method.getName());
            }));
  }
}
