package org.failoverdashboard.launcher;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.PrintStream;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import org.failoverdashboard.common.time.SystemTime;
import org.failoverdashboard.common.time.Time;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class GroupSettingsTest {
  @TempDir private Path data;

  @Test
  void sendsSharedSettingsButNeitherHostSettingsNorSecretsFromFiles() {
    Map<String, String> sent =
        GroupSettings.toSend(
            Map.of(
                "FAILOVER_NODES_TLS", "verify-full",
                "FAILOVER_FENCE_COMMAND_FOR_CRM", "/bin/true",
                "FAILOVER_SECRET_KEY", "from the file",
                "FAILOVER_SECRET_KEY_FILE", "/run/key",
                "FAILOVER_AGENT_ADDRESS", "one.example.com",
                "FAILOVER_API_KEY", "fdk_1"));

    assertThat(sent)
        .containsOnlyKeys(
            "FAILOVER_NODES_TLS", "FAILOVER_FENCE_COMMAND_FOR_CRM", "FAILOVER_SECRET_KEY_FILE");
  }

  @Test
  void laterStartsReadReceivedSettingsBelowTheHostsOwn() throws IOException {
    Map<String, String> received =
        Map.of("FAILOVER_NODES_TLS", "require", "FAILOVER_ADMIN_PASSWORD", " \"a=b\" ");
    assertThat(adopt(received).variables()).containsAllEntriesOf(received);
    assertThat(Files.getPosixFilePermissions(data.resolve("group.conf"))).hasSize(2);

    Map<String, String> own =
        Map.of("FAILOVER_DATA", data.toString(), "FAILOVER_NODES_TLS", "verify-ca");
    assertThat(SettingsLoader.load(data, own, List.of(), false))
        .containsEntry("FAILOVER_NODES_TLS", "verify-ca")
        .containsEntry("FAILOVER_ADMIN_PASSWORD", " \"a=b\" ");
  }

  @Test
  void readsFormerNamesThatAnEarlierReleaseStored() throws IOException {
    Files.writeString(data.resolve("group.conf"), "FAILOVER_LDAP_PEOPLE=\"ou=people\"\n");

    assertThat(SettingsLoader.load(data, Map.of("FAILOVER_DATA", "" + data), List.of(), false))
        .containsEntry("FAILOVER_LDAP_USERS", "ou=people")
        .doesNotContainKey("FAILOVER_LDAP_PEOPLE");
  }

  @Test
  void refusesToJoinWithoutAFileThatTheGroupUses() {
    assertThatThrownBy(() -> adopt(Map.of("FAILOVER_NODES_CA_FILE", "/missing/ca.pem")))
        .hasMessageContainingAll("did not join", "FAILOVER_NODES_CA_FILE", "/missing/ca.pem");
    assertThat(data).isEmptyDirectory();
  }

  private CommandContext adopt(Map<String, String> received) {
    Time time = new SystemTime();
    CliConsole console =
        new CliConsole(
            new PrintStream(new ByteArrayOutputStream(), true, StandardCharsets.UTF_8), time);
    return GroupSettings.adopt(received, data, new CommandContext(data, Map.of(), time, console));
  }
}
