package org.failoverdashboard.regions.api.postgres;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Test;

class NodeSetupScriptTest {
  @Test
  void scriptGrantsRequiredRolesWithoutSuperuser() {
    NodeSetupScript nodeSetupScript = NodeSetupScript.of("failover", "postgres", "10.0.0.9", 5433);

    assertThat(nodeSetupScript.sql())
        .contains("CREATE ROLE failover_act NOLOGIN;", "GRANT failover_act TO failover;")
        .endsWith("SET password_encryption = 'scram-sha-256';\n\\password failover\n")
        .doesNotContain("SUPERUSER", "--");
    assertThat(nodeSetupScript.hba())
        .isEqualTo("hostssl  postgres  failover  10.0.0.9/32  scram-sha-256");
    assertThat(nodeSetupScript.command())
        .startsWith("echo 'hostssl  postgres  failover  10.0.0.9/32  scram-sha-256' >>\"$(psql")
        .contains("psql -p 5433 -XAtc 'SHOW hba_file'", "psql -p 5433 -XAtc 'SELECT pg_reload");
  }

  @Test
  void quotesNamesWhereRequired() {
    NodeSetupScript nodeSetupScript = NodeSetupScript.of("Failover", "all", "fd00::9", 5432);

    assertThat(nodeSetupScript.sql()).contains("GRANT failover_act TO \"Failover\";");
    assertThat(nodeSetupScript.hba()).contains("\"all\"  \"Failover\"  fd00::9/128");
    assertThat(NodeSetupScript.of("o'hara", "postgres", "10.0.0.9", 5432).command())
        .contains("\"o'\\''hara\"");
  }
}
