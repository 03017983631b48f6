package org.failoverdashboard.core.dependents;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.List;
import java.util.Optional;
import org.failoverdashboard.core.api.Dependent;
import org.failoverdashboard.core.api.Dependent.DependentKind;
import org.failoverdashboard.core.api.Dependent.Transport;
import org.junit.jupiter.api.Test;

class LockoutTest {
  private static final HbaEntry ANY_TCP = entry("host", "scram-sha-256");

  private static HbaEntry entry(String type, String method) {
    return new HbaEntry(type, List.of("all"), List.of("all"), "all", "", method);
  }

  private static Optional<String> lockout(
      Transport transport, List<HbaEntry> before, List<HbaEntry> after) {
    Dependent client =
        new Dependent(DependentKind.APPLICATION, "app", "billing", "10.5.0.7", transport, "", "");
    return new ClientAccess(List.of(), false, after)
        .lockout(client, new ClientAccess(List.of(), false, before));
  }

  @Test
  void requiringTlsLocksOutOnlyClientsWithoutIt() {
    List<HbaEntry> after = List.of(entry("hostssl", "scram-sha-256"));

    assertThat(lockout(Transport.TLS, List.of(ANY_TCP), after)).isEmpty();
    assertThat(lockout(Transport.PLAIN, List.of(ANY_TCP), after)).contains("no entry matches");
  }

  @Test
  void anotherMethodCountsAsALockout() {
    assertThat(lockout(Transport.TLS, List.of(ANY_TCP), List.of(entry("host", "cert"), ANY_TCP)))
        .contains("it requires cert instead of scram-sha-256");
  }

  @Test
  void tcpEntriesDoNotAdmitASocket() {
    assertThat(lockout(Transport.LOCAL, List.of(entry("local", "peer"), ANY_TCP), List.of(ANY_TCP)))
        .contains("no entry matches");
  }

  @Test
  void clientThatWasRejectedBeforeIsNoObstacle() {
    assertThat(lockout(Transport.PLAIN, List.of(), List.of(entry("host", "reject")))).isEmpty();
  }
}
