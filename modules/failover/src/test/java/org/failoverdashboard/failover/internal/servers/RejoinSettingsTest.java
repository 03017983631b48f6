package org.failoverdashboard.failover.internal.servers;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Tests the functions of rejoin.sh that prepare its logins and edit the configuration. */
class RejoinSettingsTest {
  private static final String PRELUDE =
      """
      export LC_ALL=C.UTF-8
      parts=$PWD/src/main/rejoin FAILOVER_REJOIN_CONF=/dev/null
      for part in settings common configuration source; do . "$parts/$part.sh"; done
      REPLICATION=$1 version=$2
      as_postgres() { "$@"; }
      set_source primary 5432 standby
      """;

  @ParameterizedTest
  @CsvSource({
    "user=r,                       16, true",
    "user=r sslmode=verify-ca,     18, true",
    "user=r,                       15, false",
    "user=r sslmode=verify-full,   18, false",
    "user=r require_auth=password, 18, false"
  })
  void standbyRefusesClearTextWhereItCan(String parameters, String version, boolean refuses)
      throws Exception {
    String settings = run("standby_settings </dev/null", parameters, version);

    assertThat(settings.contains("require_auth=!password")).as(settings).isEqualTo(refuses);
  }

  @ParameterizedTest
  @CsvSource({"user=r, !password", "user=r sslmode=verify-full, unset"})
  void clientsRefuseClearTextUnlessTheyVerifyTheHost(String parameters, String expected)
      throws Exception {
    String command = "as_client \"$1\" printenv PGREQUIREAUTH || echo unset";

    assertThat(run(command, parameters, "18")).isEqualTo(expected);
  }

  @Test
  void keepsSettingsWithLatin1Text() throws Exception {
    String command = "printf 'a = caf\\351\\nb = 1\\n' | without_lines 'b = 1' | tr '\\351' e";

    assertThat(run(command, "", "18")).isEqualTo("a = cafe");
  }

  private static String run(String command, String parameters, String version) throws Exception {
    return Scripts.run(List.of("bash", "-euc", PRELUDE + command, "test", parameters, version));
  }
}
