package org.failoverdashboard.client.setup;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class SettingChangeTest {

  @Test
  void passesEachLibraryAsItsOwnValue() {
    SettingChange change = SettingChange.parse("Shared_Preload_Libraries = 'pg_cron,auto_explain'");

    assertThat(change.statement(true))
        .isEqualTo("ALTER SYSTEM SET \"shared_preload_libraries\" = 'pg_cron', 'auto_explain';");
    assertThat(change.isStored("pg_cron, auto_explain")).isTrue();
    assertThat(change.isStored("pg_cron")).isFalse();
  }

  @Test
  void valueStaysText() {
    SettingChange change = SettingChange.parse("log_line_prefix=a'; \\! b");

    assertThat(change.statement(true)).endsWith("= E'a''; \\\\! b';");
    assertThat(change.line()).containsExactly("log_line_prefix = 'a''; \\\\! b'");
  }

  @Test
  void emptyValueIsNotAReset() {
    assertThat(SettingChange.parse("archive_command=").statement(true)).endsWith("= '';");
    assertThat(SettingChange.reset("archive_command").statement(true)).endsWith("= DEFAULT;");
  }

  @Test
  void descriptionOmitsValuesThatMayBeSecrets() {
    assertThat(SettingChange.parse("archive_command=KEY=secret push").describe())
        .isEqualTo("Set archive_command");
    assertThat(SettingChange.parse("app.key=secret").describe()).isEqualTo("Set app.key");
  }

  @ParameterizedTest
  @CsvSource({
    "work_mem, NAME=VALUE",
    "work mem=1, not the name",
    "shared_preload_libraries=, Use --reset",
    "synchronous_standby_names=a, itself",
    "wal_keep_size=0, itself",
    "port=5433, one node",
    "default_transaction_read_only=on, one node"
  })
  void refuses(String argument, String cause) {
    assertThatThrownBy(() -> SettingChange.parse(argument)).hasMessageContaining(cause);
  }
}
