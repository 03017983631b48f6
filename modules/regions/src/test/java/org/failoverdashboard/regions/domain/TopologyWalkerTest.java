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
  private static final HostPort PRIMARY = new HostPort("10.0.0.1", 5432);
  private static final HostPort STANDBY = new HostPort("10.0.0.2", 5432);
  private static final HostPort SECOND_STANDBY = new HostPort("10.0.0.3", 5432);

  private final Map<HostPort, ServerFacts> servers = new HashMap<>();

  private TopologyWalker.Result walkFrom(HostPort seed, Map<String, HostPort> addresses) {
    return new TopologyWalker(this::queryServer, addresses).from(seed, facts(seed));
  }

  private ServerFacts facts(HostPort address) {
    ServerFacts facts = servers.get(address);
    assertThat(facts).isNotNull();
    return facts;
  }

  private Answer queryServer(HostPort address) {
    ServerFacts facts = servers.get(address);
    return facts == null ? new Answer.QueryFailed("refused") : new Answer.Facts(facts);
  }

  private void addPrimary(HostPort address, Standby... standbys) {
    servers.put(address, new ServerFacts(false, "77", "p", "p", null, null, List.of(standbys)));
  }

  private void addNamedPrimary(String clusterName, Standby... standbys) {
    servers.put(
        PRIMARY, new ServerFacts(false, "77", "1", clusterName, null, null, List.of(standbys)));
  }

  private void addStandby(
      HostPort address, String name, @Nullable HostPort sender, Standby... standbys) {
    servers.put(address, new ServerFacts(true, "77", name, "", name, sender, List.of(standbys)));
  }

  private void addCascade() {
    addPrimary(PRIMARY, new Standby("s", "10.0.0.2"));
    addStandby(STANDBY, "s", PRIMARY, new Standby("t", "10.0.0.3"));
    addStandby(SECOND_STANDBY, "t", STANDBY);
  }

  @Test
  void findsCascadingStandbysFromPrimary() {
    addCascade();
    assertThat(walkFrom(PRIMARY, Map.of()).servers())
        .containsExactly(
            new DiscoveredServer("p", PRIMARY, PRIMARY, true),
            new DiscoveredServer("s", STANDBY, null, false),
            new DiscoveredServer("t", SECOND_STANDBY, null, false));
  }

  @Test
  void findsPrimaryFromLastStandby() {
    addCascade();
    assertThat(walkFrom(SECOND_STANDBY, Map.of()).servers())
        .extracting(DiscoveredServer::name)
        .containsExactlyInAnyOrder("p", "s", "t");
  }

  @Test
  void reportsUnreachableStandbyWithRemedy() {
    addPrimary(PRIMARY, new Standby("s", "10.0.0.2"));
    var result = walkFrom(PRIMARY, Map.of());
    assertThat(result.servers()).hasSize(1);
    assertThat(result.notes())
        .containsExactly(
            "Standby s was not found at 10.0.0.2:5432: refused. Specify its address under addresses: 10.0.0.2=HOST:PORT");
  }

  @Test
  void addressOverrideWinsOverDiscoveredAddress() {
    HostPort overrideAddress = new HostPort("db2.example", 6000);
    addPrimary(PRIMARY, new Standby("s", "10.0.0.2"));
    addStandby(overrideAddress, "s", PRIMARY);
    assertThat(walkFrom(PRIMARY, Map.of("s", overrideAddress)).servers())
        .contains(new DiscoveredServer("s", overrideAddress, null, false));
  }

  /** As behind one gateway, where one address was given for a name that both have. */
  @Test
  void reportsStandbysWithSameNameAndAddress() {
    HostPort second = new HostPort("10.0.0.1", 5433);
    Standby duplicate = new Standby("15/main", "10.0.0.1");
    addNamedPrimary("15/main", duplicate, duplicate);
    servers.put(second, new ServerFacts(true, "77", "2", "15/main", null, PRIMARY, List.of()));

    assertThat(walkFrom(PRIMARY, Map.of("15/main", second)).notes())
        .singleElement()
        .asString()
        .contains("Give each a unique application_name")
        .doesNotContain("HOST:PORT");
  }

  @Test
  void overrideForColocatedStandbyDoesNotHidePrimary() {
    HostPort second = new HostPort("10.0.0.1", 5433);
    addPrimary(PRIMARY, new Standby("s", "10.0.0.1"), new Standby("t", "10.0.0.2"));
    addStandby(second, "s", PRIMARY);
    addStandby(STANDBY, "t", PRIMARY);

    var result = walkFrom(STANDBY, Map.of("10.0.0.1", second));

    assertThat(result.notes()).isEmpty();
    assertThat(result.servers())
        .extracting(DiscoveredServer::name)
        .containsExactlyInAnyOrder("p", "s", "t");

    servers.remove(PRIMARY);
    assertThat(walkFrom(STANDBY, Map.of("10.0.0.1", second)).notes())
        .contains("No primary was found. Start discovery from the primary's address.")
        .anyMatch(note -> note.contains("not found at 10.0.0.1:5432: refused"));
  }

  /**
   * Discovery continues without an unavailable standby, even if its address and region were given.
   */
  @Test
  void reportsOverridesForUnavailableStandby() {
    addPrimary(PRIMARY);
    DiscoveryForm form = discoveryForm(Map.of("s", "us"), Map.of("10.0.0.2", "10.0.0.2:5433"));

    var proposal = proposal(form, walkFrom(PRIMARY, Map.of()));

    assertThat(proposal.complete()).isFalse();
    assertThat(proposal.notes())
        .containsExactly(
            "addresses has unknown keys: 10.0.0.2; valid keys: none",
            "regions has unknown keys: s; the nodes are p");
  }

  @Test
  void discoveryIsIncompleteWhenServerLimitIsReached() {
    List<Standby> standbys =
        IntStream.range(0, 120).mapToObj(i -> new Standby("s" + i, "10.1.0." + i)).toList();
    addPrimary(PRIMARY, standbys.toArray(Standby[]::new));
    for (int i = 0; i < 120; i++) {
      addStandby(new HostPort("10.1.0." + i, 5432), "s" + i, PRIMARY);
    }

    var result = walkFrom(PRIMARY, Map.of());

    assertThat(result.notes())
        .containsExactly(
            "Discovery stopped after 100 servers, and 21 more may belong to the cluster. Add them as nodes manually.");
    assertThat(proposal(discoveryForm(null, null), result).complete()).isFalse();
  }

  /** As in containers, whose names only they know. */
  @Test
  void internalUpstreamAddressNeedsOverrideOnlyWhenStartingFromStandby() {
    addPrimary(PRIMARY, new Standby("s", "10.0.0.2"));
    addStandby(STANDBY, "s", new HostPort("pg1", 5432));

    assertThat(walkFrom(PRIMARY, Map.of()).notes()).isEmpty();
    assertThat(walkFrom(STANDBY, Map.of("pg1", PRIMARY)).servers())
        .extracting(DiscoveredServer::name)
        .containsExactlyInAnyOrder("s", "p");
  }

  @Test
  void generatedNodeNameDoesNotCollideWithApplicationNames() {
    addNamedPrimary("15/main", new Standby("billing-2", "10.0.0.2"));
    servers.put(
        STANDBY, new ServerFacts(true, "77", "2", "15/main", "billing-2", PRIMARY, List.of()));

    assertThat(proposal(discoveryForm(null, null), walkFrom(STANDBY, Map.of())).cluster().nodes())
        .extracting(NodeForm::name)
        .containsExactly("billing-2", "billing-1");
  }

  @Test
  void rejectsRegionForUnknownNode() {
    addPrimary(PRIMARY);
    DiscoveryForm form = discoveryForm(Map.of("db2", "us"), null);

    assertThatThrownBy(() -> proposal(form, walkFrom(PRIMARY, Map.of())))
        .isInstanceOf(InvalidInputException.class)
        .hasMessageContaining("has unknown keys: db2; the nodes are p");
    assertThat(DiscoveryForms.proposal(form, walkFrom(PRIMARY, Map.of()), false).notes())
        .as("to a user who is not shown it, it may be there")
        .contains("regions has unknown keys: db2; the nodes are p");
  }

  @Test
  void doesNotMistakePrimaryForStandby() {
    addPrimary(PRIMARY, new Standby("s", "10.0.0.1"));
    var result = walkFrom(PRIMARY, Map.of());
    assertThat(result.servers()).extracting(DiscoveredServer::name).containsExactly("p");
    assertThat(result.notes()).singleElement().asString().contains("its primary has that address");
  }

  @Test
  void excludesServerOfAnotherCluster() {
    addPrimary(PRIMARY, new Standby("s", "10.0.0.2"));
    servers.put(STANDBY, new ServerFacts(true, "99", "s", "", "s", null, List.of()));
    assertThat(walkFrom(PRIMARY, Map.of()).notes())
        .singleElement()
        .asString()
        .contains("belongs to another cluster");
  }

  @Test
  void readsReplicationAddressFromStandbys() {
    HostPort internalAddress = new HostPort("192.168.0.1", 5432);
    addPrimary(PRIMARY, new Standby("s", "10.0.0.2"));
    addStandby(STANDBY, "s", internalAddress);
    servers.put(internalAddress, facts(PRIMARY));
    assertThat(walkFrom(PRIMARY, Map.of()).servers())
        .contains(new DiscoveredServer("p", PRIMARY, internalAddress, true));
  }

  /** As pg_createcluster names all servers of a cluster. */
  @Test
  void assignsUniqueNamesToStandbysWithSameName() {
    Standby second = new Standby("15/main", "10.0.0.2");
    Standby thirdStandby = new Standby("15/main", "10.0.0.3");
    addNamedPrimary("15/main", second, thirdStandby);
    servers.put(STANDBY, new ServerFacts(true, "77", "2", "15/main", null, PRIMARY, List.of()));
    servers.put(
        SECOND_STANDBY, new ServerFacts(true, "77", "3", "15/main", null, PRIMARY, List.of()));

    for (HostPort seed : List.of(PRIMARY, STANDBY)) {
      var proposal = proposal(discoveryForm(null, null), walkFrom(seed, Map.of()));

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
    addNamedPrimary("", second);
    servers.put(STANDBY, new ServerFacts(true, "77", "2", "", null, PRIMARY, List.of()));
    DiscoveryForm formWithoutRegions =
        new DiscoveryForm(
            "billing", "10.0.0.1", null, null, "u", "p", null, null, null, null, null);

    var proposal = proposal(formWithoutRegions, walkFrom(PRIMARY, Map.of()));

    assertThat(proposal.cluster().nodes())
        .extracting(NodeForm::name)
        .containsExactly("billing-1", "billing-2");
    assertThat(proposal.notes()).filteredOn(note -> note.contains("has no region yet")).hasSize(2);
  }

  @Test
  void reportsMissingStandbyWithSharedName() {
    Standby second = new Standby("walreceiver", "10.0.0.2");
    Standby missingStandby = new Standby("walreceiver", "10.0.0.3");
    addNamedPrimary("", second, missingStandby);
    servers.put(STANDBY, new ServerFacts(true, "77", "2", "", null, PRIMARY, List.of()));

    assertThat(walkFrom(PRIMARY, Map.of()).notes())
        .singleElement()
        .asString()
        .contains("10.0.0.3:5432");
  }

  @Test
  void acceptsAddressOverrideKeyedByClientAddress() {
    HostPort overrideAddress = new HostPort("db2.example", 6000);
    addPrimary(PRIMARY, new Standby("walreceiver", "10.0.0.2"));
    addStandby(overrideAddress, "walreceiver", PRIMARY);

    var result = walkFrom(PRIMARY, Map.of("10.0.0.2", overrideAddress));

    assertThat(proposal(discoveryForm(null, null), result).cluster().nodes())
        .extracting(NodeForm::name)
        .containsExactly("p", "db2");
  }

  /** As pg_createcluster names them, each at a port of its own. */
  @Test
  void reportsAmbiguousOrUnusedOverride() {
    HostPort second = new HostPort("10.0.0.2", 5433);
    addNamedPrimary(
        "15/main", new Standby("15/main", "10.0.0.2"), new Standby("15/main", "10.0.0.3"));
    servers.put(second, new ServerFacts(true, "77", "2", "15/main", null, PRIMARY, List.of()));
    servers.put(
        SECOND_STANDBY, new ServerFacts(true, "77", "3", "15/main", null, PRIMARY, List.of()));

    assertThat(walkFrom(PRIMARY, Map.of("10.0.0.2", second)).notes()).isEmpty();
    for (String key : List.of("15/main", "billing-2")) {
      var proposal =
          proposal(
              discoveryForm(null, Map.of(key, "10.0.0.2:5433")),
              walkFrom(PRIMARY, Map.of(key, second)));
      assertThat(proposal.complete()).isFalse();
      assertThat(proposal.notes())
          .contains(
              "addresses has unknown keys: " + key + "; valid keys: 10.0.0.1, 10.0.0.2, 10.0.0.3");
    }
    assertThat(
            proposal(
                    discoveryForm(null, Map.of("billing-2", "10.0.0.2:5433")),
                    walkFrom(PRIMARY, Map.of("10.0.0.2", second)))
                .complete())
        .as("where a server was found, whatever it was called")
        .isTrue();
  }

  /** Creating the cluster would refuse it. */
  @Test
  void asksForAddressOverrideForIpv6Standby() {
    HostPort ipv6Address = new HostPort("fd00::1", 5432);
    addPrimary(PRIMARY, new Standby("s", "fd00::2"));
    addStandby(STANDBY, "s", ipv6Address);

    assertThat(walkFrom(PRIMARY, Map.of()).notes())
        .singleElement()
        .asString()
        .endsWith("IPv4 address. Specify its address under addresses: fd00::2=HOST:PORT");
    assertThat(walkFrom(PRIMARY, Map.of("fd00::2", STANDBY)).servers())
        .containsExactly(
            new DiscoveredServer("p", PRIMARY, null, true),
            new DiscoveredServer("s", STANDBY, null, false));
  }

  private static DiscoveredCluster proposal(DiscoveryForm form, TopologyWalker.Result result) {
    return DiscoveryForms.proposal(form, result, true);
  }

  private static DiscoveryForm discoveryForm(
      @Nullable Map<String, String> regions, @Nullable Map<String, String> addresses) {
    return new DiscoveryForm(
        "billing", "10.0.0.1", null, null, "u", "p", null, "eu", regions, addresses, null);
  }
}
