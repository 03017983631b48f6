package org.failoverdashboard.regions.domain;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.IntStream;
import org.failoverdashboard.common.errors.InvalidInputException;
import org.failoverdashboard.common.network.HostPort;
import org.failoverdashboard.regions.api.edits.ClusterDiscovery.DiscoveredCluster;
import org.failoverdashboard.regions.api.edits.DiscoveryForm;
import org.failoverdashboard.regions.api.edits.NodeForm;
import org.failoverdashboard.regions.api.postgres.ServerFacts;
import org.failoverdashboard.regions.api.postgres.ServerFacts.Standby;
import org.failoverdashboard.regions.api.postgres.TopologyWalker;
import org.failoverdashboard.regions.api.postgres.TopologyWalker.Answer;
import org.failoverdashboard.regions.api.postgres.TopologyWalker.DiscoveredServer;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;

class TopologyWalkerTest {
  private static final HostPort P = new HostPort("10.0.0.1", 5432);
  private static final HostPort S = new HostPort("10.0.0.2", 5432);
  private static final HostPort T = new HostPort("10.0.0.3", 5432);

  private final Map<HostPort, ServerFacts> servers = new HashMap<>();

  private TopologyWalker.Result from(HostPort seed, Map<String, HostPort> addresses) {
    return new TopologyWalker(this::ask, addresses).from(seed, facts(seed));
  }

  private ServerFacts facts(HostPort address) {
    ServerFacts facts = servers.get(address);
    assertThat(facts).isNotNull();
    return facts;
  }

  private Answer ask(HostPort address) {
    ServerFacts facts = servers.get(address);
    return facts == null ? new Answer.QueryFailed("refused") : new Answer.Facts(facts);
  }

  private void primary(HostPort at, Standby... standbys) {
    servers.put(at, new ServerFacts(false, "77", "p", "p", null, null, List.of(standbys)));
  }

  private void standby(HostPort at, String name, @Nullable HostPort sender, Standby... standbys) {
    servers.put(at, new ServerFacts(true, "77", name, "", name, sender, List.of(standbys)));
  }

  private void threeInARow() {
    primary(P, new Standby("s", "10.0.0.2"));
    standby(S, "s", P, new Standby("t", "10.0.0.3"));
    standby(T, "t", S);
  }

  @Test
  void findsCascadingStandbysFromPrimary() {
    threeInARow();
    assertThat(from(P, Map.of()).servers())
        .containsExactly(
            new DiscoveredServer("p", P, P, true),
            new DiscoveredServer("s", S, null, false),
            new DiscoveredServer("t", T, null, false));
  }

  @Test
  void thePrimaryIsFoundFromTheLastStandby() {
    threeInARow();
    assertThat(from(T, Map.of()).servers())
        .extracting(DiscoveredServer::name)
        .containsExactlyInAnyOrder("p", "s", "t");
  }

  @Test
  void reportsUnreachableStandbyWithRemedy() {
    primary(P, new Standby("s", "10.0.0.2"));
    var found = from(P, Map.of());
    assertThat(found.servers()).hasSize(1);
    assertThat(found.notes())
        .containsExactly(
            "Standby s was not found at 10.0.0.2:5432: refused. Specify its address under addresses: 10.0.0.2=HOST:PORT");
  }

  @Test
  void prefersAddressOverride() {
    HostPort elsewhere = new HostPort("db2.example", 6000);
    primary(P, new Standby("s", "10.0.0.2"));
    standby(elsewhere, "s", P);
    assertThat(from(P, Map.of("s", elsewhere)).servers())
        .contains(new DiscoveredServer("s", elsewhere, null, false));
  }

  /** As behind one gateway, where one address was given for a name that both have. */
  @Test
  void reportsStandbysWithSameNameAndAddress() {
    HostPort second = new HostPort("10.0.0.1", 5433);
    Standby twin = new Standby("15/main", "10.0.0.1");
    servers.put(P, new ServerFacts(false, "77", "1", "15/main", null, null, List.of(twin, twin)));
    servers.put(second, new ServerFacts(true, "77", "2", "15/main", null, P, List.of()));

    assertThat(from(P, Map.of("15/main", second)).notes())
        .singleElement()
        .asString()
        .contains("Give each a unique application_name")
        .doesNotContain("HOST:PORT");
  }

  @Test
  void overrideForColocatedStandbyDoesNotHidePrimary() {
    HostPort second = new HostPort("10.0.0.1", 5433);
    primary(P, new Standby("s", "10.0.0.1"), new Standby("t", "10.0.0.2"));
    standby(second, "s", P);
    standby(S, "t", P);

    var found = from(S, Map.of("10.0.0.1", second));

    assertThat(found.notes()).isEmpty();
    assertThat(found.servers())
        .extracting(DiscoveredServer::name)
        .containsExactlyInAnyOrder("p", "s", "t");

    servers.remove(P);
    assertThat(from(S, Map.of("10.0.0.1", second)).notes())
        .contains("No primary was found. Start discovery from the primary's address.")
        .anyMatch(note -> note.contains("not found at 10.0.0.1:5432: refused"));
  }

  /** It goes on without a standby that is away, though its address and region were given. */
  @Test
  void reportsOverridesForUnavailableStandby() {
    primary(P);
    DiscoveryForm form =
        new DiscoveryForm(
            "billing",
            "10.0.0.1",
            null,
            null,
            "u",
            "p",
            null,
            "eu",
            Map.of("s", "us"),
            Map.of("10.0.0.2", "10.0.0.2:5433"),
            null);

    var proposal = proposal(form, from(P, Map.of()));

    assertThat(proposal.complete()).isFalse();
    assertThat(proposal.notes())
        .containsExactly(
            "addresses has unknown keys: 10.0.0.2; valid keys: none",
            "regions has unknown keys: s; the nodes are p");
  }

  @Test
  void reportsServerLimit() {
    List<Standby> many =
        IntStream.range(0, 120).mapToObj(i -> new Standby("s" + i, "10.1.0." + i)).toList();
    primary(P, many.toArray(Standby[]::new));
    for (int i = 0; i < 120; i++) {
      standby(new HostPort("10.1.0." + i, 5432), "s" + i, P);
    }

    var found = from(P, Map.of());

    assertThat(found.notes())
        .containsExactly(
            "Discovery stopped after 100 servers, and 21 more may belong to the cluster. Add them as nodes manually.");
    assertThat(proposal(asked("billing"), found).complete()).isFalse();
  }

  /** As in containers, whose names only they know. */
  @Test
  void internalUpstreamAddressNeedsOverrideOnlyWhenStartingFromStandby() {
    primary(P, new Standby("s", "10.0.0.2"));
    standby(S, "s", new HostPort("pg1", 5432));

    assertThat(from(P, Map.of()).notes()).isEmpty();
    assertThat(from(S, Map.of("pg1", P)).servers())
        .extracting(DiscoveredServer::name)
        .containsExactlyInAnyOrder("s", "p");
  }

  @Test
  void generatedNameAvoidsApplicationNames() {
    servers.put(
        P,
        new ServerFacts(
            false,
            "77",
            "1",
            "15/main",
            null,
            null,
            List.of(new Standby("billing-2", "10.0.0.2"))));
    servers.put(S, new ServerFacts(true, "77", "2", "15/main", "billing-2", P, List.of()));

    assertThat(proposal(asked("billing"), from(S, Map.of())).cluster().nodes())
        .extracting(NodeForm::name)
        .containsExactly("billing-2", "billing-1");
  }

  @Test
  void rejectsRegionForUnknownNode() {
    primary(P);
    DiscoveryForm form =
        new DiscoveryForm(
            "billing",
            "10.0.0.1",
            null,
            null,
            "u",
            "p",
            null,
            "eu",
            Map.of("db2", "us"),
            null,
            null);

    assertThatThrownBy(() -> proposal(form, from(P, Map.of())))
        .isInstanceOf(InvalidInputException.class)
        .hasMessageContaining("has unknown keys: db2; the nodes are p");
    assertThat(DiscoveryForms.proposal(form, from(P, Map.of()), false).notes())
        .as("to a user who is not shown it, it may be there")
        .contains("regions has unknown keys: db2; the nodes are p");
  }

  @Test
  void doesNotMistakePrimaryForStandby() {
    primary(P, new Standby("s", "10.0.0.1"));
    var found = from(P, Map.of());
    assertThat(found.servers()).extracting(DiscoveredServer::name).containsExactly("p");
    assertThat(found.notes()).singleElement().asString().contains("its primary has that address");
  }

  @Test
  void excludesServerOfAnotherCluster() {
    primary(P, new Standby("s", "10.0.0.2"));
    servers.put(S, new ServerFacts(true, "99", "s", "", "s", null, List.of()));
    assertThat(from(P, Map.of()).notes())
        .singleElement()
        .asString()
        .contains("belongs to another cluster");
  }

  @Test
  void readsReplicationAddressFromStandbys() {
    HostPort internal = new HostPort("192.168.0.1", 5432);
    primary(P, new Standby("s", "10.0.0.2"));
    standby(S, "s", internal);
    servers.put(internal, facts(P));
    assertThat(from(P, Map.of()).servers()).contains(new DiscoveredServer("p", P, internal, true));
  }

  /** As pg_createcluster names all servers of a cluster. */
  @Test
  void assignsUniqueNamesToStandbysWithSameName() {
    Standby second = new Standby("15/main", "10.0.0.2");
    Standby third = new Standby("15/main", "10.0.0.3");
    servers.put(
        P, new ServerFacts(false, "77", "1", "15/main", null, null, List.of(second, third)));
    servers.put(S, new ServerFacts(true, "77", "2", "15/main", null, P, List.of()));
    servers.put(T, new ServerFacts(true, "77", "3", "15/main", null, P, List.of()));

    for (HostPort seed : List.of(P, S)) {
      var proposal = proposal(asked("billing"), from(seed, Map.of()));

      assertThat(proposal.cluster().nodes())
          .extracting(NodeForm::name)
          .containsExactlyInAnyOrder("billing-1", "billing-2", "billing-3");
      assertThat(proposal.notes())
          .filteredOn(note -> note.contains("cannot distinguish them"))
          .hasSize(2)
          .allMatch(note -> note.contains("application_name=billing-"));
    }
  }

  /** As RPM packages leave them. What creating the cluster would refuse is said before. */
  @Test
  void numbersUnnamedServersAndReportsMissingRegions() {
    Standby second = new Standby("walreceiver", "10.0.0.2");
    servers.put(P, new ServerFacts(false, "77", "1", "", null, null, List.of(second)));
    servers.put(S, new ServerFacts(true, "77", "2", "", null, P, List.of()));
    DiscoveryForm nowhere =
        new DiscoveryForm(
            "billing", "10.0.0.1", null, null, "u", "p", null, null, null, null, null);

    var proposal = proposal(nowhere, from(P, Map.of()));

    assertThat(proposal.cluster().nodes())
        .extracting(NodeForm::name)
        .containsExactly("billing-1", "billing-2");
    assertThat(proposal.notes()).filteredOn(note -> note.contains("has no region yet")).hasSize(2);
  }

  @Test
  void reportsMissingStandbyWithSharedName() {
    Standby second = new Standby("walreceiver", "10.0.0.2");
    Standby away = new Standby("walreceiver", "10.0.0.3");
    servers.put(P, new ServerFacts(false, "77", "1", "", null, null, List.of(second, away)));
    servers.put(S, new ServerFacts(true, "77", "2", "", null, P, List.of()));

    assertThat(from(P, Map.of()).notes()).singleElement().asString().contains("10.0.0.3:5432");
  }

  @Test
  void acceptsOverrideByClientAddress() {
    HostPort elsewhere = new HostPort("db2.example", 6000);
    primary(P, new Standby("walreceiver", "10.0.0.2"));
    standby(elsewhere, "walreceiver", P);

    var found = from(P, Map.of("10.0.0.2", elsewhere));

    assertThat(proposal(asked("billing"), found).cluster().nodes())
        .extracting(NodeForm::name)
        .containsExactly("p", "db2");
  }

  /** As pg_createcluster names them, each at a port of its own. */
  @Test
  void reportsAmbiguousOrUnusedOverride() {
    HostPort second = new HostPort("10.0.0.2", 5433);
    servers.put(
        P,
        new ServerFacts(
            false,
            "77",
            "1",
            "15/main",
            null,
            null,
            List.of(new Standby("15/main", "10.0.0.2"), new Standby("15/main", "10.0.0.3"))));
    servers.put(second, new ServerFacts(true, "77", "2", "15/main", null, P, List.of()));
    servers.put(T, new ServerFacts(true, "77", "3", "15/main", null, P, List.of()));

    assertThat(from(P, Map.of("10.0.0.2", second)).notes()).isEmpty();
    for (String key : List.of("15/main", "billing-2")) {
      var proposal =
          proposal(asked("billing", Map.of(key, "10.0.0.2:5433")), from(P, Map.of(key, second)));
      assertThat(proposal.complete()).isFalse();
      assertThat(proposal.notes())
          .contains(
              "addresses has unknown keys: " + key + "; valid keys: 10.0.0.1, 10.0.0.2, 10.0.0.3");
    }
    assertThat(
            proposal(
                    asked("billing", Map.of("billing-2", "10.0.0.2:5433")),
                    from(P, Map.of("10.0.0.2", second)))
                .complete())
        .as("where a server was found, whatever it was called")
        .isTrue();
  }

  /** Creating the cluster would refuse it. */
  @Test
  void requestsOverrideForIpv6Standby() {
    HostPort inner = new HostPort("fd00::1", 5432);
    primary(P, new Standby("s", "fd00::2"));
    standby(S, "s", inner);

    assertThat(from(P, Map.of()).notes())
        .singleElement()
        .asString()
        .endsWith("IPv4 address. Specify its address under addresses: fd00::2=HOST:PORT");
    assertThat(from(P, Map.of("fd00::2", S)).servers())
        .containsExactly(
            new DiscoveredServer("p", P, null, true), new DiscoveredServer("s", S, null, false));
  }

  private static DiscoveredCluster proposal(DiscoveryForm form, TopologyWalker.Result found) {
    return DiscoveryForms.proposal(form, found, true);
  }

  private static DiscoveryForm asked(String cluster) {
    return asked(cluster, null);
  }

  private static DiscoveryForm asked(String cluster, @Nullable Map<String, String> addresses) {
    return new DiscoveryForm(
        cluster, "10.0.0.1", null, null, "u", "p", null, "eu", null, addresses, null);
  }
}
