package org.failoverdashboard.failover.internal.clients;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.List;
import java.util.Map;
import org.failoverdashboard.common.network.HostPort;
import org.failoverdashboard.core.api.ClientProblem;
import org.failoverdashboard.core.api.ClientProblem.Cause;
import org.failoverdashboard.failover.internal.clients.PgBouncerConsole.Database;
import org.failoverdashboard.regions.api.inventory.ClientRouting.Pooler;
import org.junit.jupiter.api.Test;

class PoolerRulesTest {
  private static final Pooler POOLER =
      new Pooler(new HostPort("pool", 6432), "admin", List.of("app"), null, null);

  private static Database databaseAt(String host) {
    return new Database("app", host, 5432, "app", "", 0, false);
  }

  @Test
  void testsPoolerRoutesOnlyOnDeclaredProxyHosts() {
    assertThat(PoolerRules.proxy(POOLER, databaseAt("127.0.0.1")))
        .contains(new HostPort("pool", 5432));
    assertThat(PoolerRules.proxy(POOLER, databaseAt("elsewhere"))).isEmpty();
  }

  @Test
  void warnsWhenConsoleLoginMayDependOnAuthQuery() {
    assertThat(problemsWithAuthQuery("lookup", "app"))
        .noneMatch(PoolerRules::preventsSwitchover)
        .extracting(ClientProblem::cause)
        .containsExactly(Cause.POOLER_AUTH_QUERY);
    assertThat(problemsWithAuthQuery("lookup", "")).isEmpty();
    assertThat(problemsWithAuthQuery("", "app")).isEmpty();
    assertThat(problemsWithAuthQuery("admin", "app")).isEmpty();
  }

  private static List<ClientProblem> problemsWithAuthQuery(String user, String database) {
    return PoolerRules.problems(
        POOLER,
        List.of(databaseAt("proxy")),
        Map.of("admin_users", "admin", "auth_user", user, "auth_dbname", database),
        List.of());
  }

  @Test
  void reportsProblemsThatBlockPoolerSwitch() {
    assertThat(
            PoolerRules.problems(
                POOLER,
                List.of(databaseAt("proxy")),
                Map.of("admin_users", "root, admin", "pool_mode", "transaction"),
                List.of()))
        .isEmpty();
    assertThat(
            PoolerRules.problems(
                POOLER, List.of(), Map.of("admin_users", "administrator"), List.of()))
        .extracting(ClientProblem::detail)
        .containsExactly("admin is not in admin_users", "it has no database app");
    assertThat(
            PoolerRules.problems(
                POOLER,
                List.of(databaseAt("proxy")),
                Map.of("admin_users", "admin", "pool_mode", "session", "so_reuseport", "1"),
                List.of()))
        .extracting(ClientProblem::cause)
        .containsExactly(Cause.POOLER_NOT_SWITCHABLE, Cause.POOLER_SESSION_MODE);
  }
}
