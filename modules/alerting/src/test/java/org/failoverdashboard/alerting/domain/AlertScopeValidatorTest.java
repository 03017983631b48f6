package org.failoverdashboard.alerting.domain;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.util.List;
import java.util.Set;
import org.failoverdashboard.alerting.api.AlertRoute;
import org.failoverdashboard.alerting.api.AlertScope;
import org.failoverdashboard.common.errors.InvalidInputException;
import org.failoverdashboard.fixtures.FixedInventory;
import org.failoverdashboard.fixtures.Records;
import org.failoverdashboard.regions.api.inventory.Cluster;
import org.junit.jupiter.api.Test;

class AlertScopeValidatorTest {
  private static final Set<String> CHANNELS = Set.of("chat");

  @Test
  void reportsEachViolationWithItsField() {
    AlertScope invalidScope =
        new AlertScope(
            List.of("a\0"),
            List.of(),
            List.of(),
            List.of("primary-lost", "fire"),
            List.of("LOUD"),
            List.of("observer two", "a\0"));
    List<AlertRoute> routes =
        List.of(
            new AlertRoute(null, List.of("chat"), false, null),
            new AlertRoute(invalidScope, List.of("pager"), false, 0));

    assertThatThrownBy(() -> AlertScopeValidator.routes(routes, CHANNELS))
        .isInstanceOfSatisfying(
            InvalidInputException.class,
            exception ->
                assertThat(exception.violations())
                    .extracting(InvalidInputException.Violation::field)
                    .containsExactly(
                        "[1].matching.clusters",
                        "[1].matching.kinds",
                        "[1].matching.severities",
                        "[1].matching.subjects",
                        "[1].channels",
                        "[1].repeat_minutes"));
  }

  @Test
  void warnsOfEachNameThatIsNotInTheInventory() {
    Cluster orders =
        Records.with(
            NotificationPlannerTest.clusterInMaintenance("orders", null),
            Cluster::tags,
            List.of("shop"));
    AlertScope scope =
        new AlertScope(
            List.of("orders", "ordres"),
            List.of("a", "z"),
            List.of("shop", "shpo"),
            List.of(),
            List.of());
    List<AlertRoute> routes =
        List.of(
            new AlertRoute(null, List.of(), true, null),
            new AlertRoute(scope, List.of(), false, null));

    assertThat(
            AlertScopeValidator.warnings(
                routes, List.of(orders), new FixedInventory(orders).regions()))
        .map(it -> it.substring(0, it.indexOf(',')))
        .containsExactly(
            "Route 2 names the cluster ordres",
            "Route 2 names the region z",
            "Route 2 names the tag shpo");
  }

  @Test
  void keepsValidScopeUnchanged() {
    List<AlertRoute> routes = List.of(new AlertRoute(AlertScope.ALL, List.of("chat"), true, 60));

    assertThat(AlertScopeValidator.routes(routes, CHANNELS)).isEqualTo(routes);
    assertThat(AlertScopeValidator.silenced(null)).isEqualTo(AlertScope.ALL);
  }
}
