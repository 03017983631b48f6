package org.failoverdashboard.common.postgres;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Test;

class AlterSystemTest {
  @Test
  void nullResetsTheSettingButAnEmptyValueDoesNot() {
    assertThat(AlterSystem.statement("primary_conninfo", null))
        .isEqualTo("alter system reset primary_conninfo");
    assertThat(AlterSystem.statement("primary_conninfo", ""))
        .isEqualTo("alter system set primary_conninfo = ''");
  }

  @Test
  void escapesQuotesAndBackslashes() {
    assertThat(AlterSystem.statement("primary_conninfo", "password='a b'"))
        .endsWith(" = 'password=''a b'''");
    assertThat(AlterSystem.statement("primary_conninfo", "password=a\\'b"))
        .endsWith(" = E'password=a\\\\''b'");
  }
}
