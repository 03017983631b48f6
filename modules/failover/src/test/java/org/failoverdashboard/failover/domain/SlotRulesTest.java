package org.failoverdashboard.failover.domain;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.UUID;
import org.failoverdashboard.common.network.HostPort;
import org.failoverdashboard.common.postgres.Lsn;
import org.failoverdashboard.failover.domain.SlotTask.Advance;
import org.failoverdashboard.failover.domain.SlotTask.Create;
import org.failoverdashboard.failover.domain.SlotTask.Drop;
import org.failoverdashboard.failover.domain.SlotTask.Renew;
import org.failoverdashboard.failover.domain.SlotTask.Warn;
import org.failoverdashboard.failover.internal.Clusters;
import org.failoverdashboard.regions.api.inventory.Cluster;
import org.failoverdashboard.regions.api.inventory.Node;
import org.failoverdashboard.regions.api.inventory.NodeId;
import org.failoverdashboard.regions.api.inventory.Promotion;
import org.failoverdashboard.regions.api.policy.Policy;
import org.failoverdashboard.regions.api.policy.PolicyField;
import org.junit.jupiter.api.Test;

/** Alpha is the primary; beta and gamma stream from it, each by the slot of its name. */
class SlotRulesTest {
  private static final long LIMIT_BYTES = 1_000;
  private static final String BARMAN_COPY = "failover_copy_of_barman";

  private final Node alpha = node("alpha", 1, Promotion.ALLOWED, false);
  private Node beta = node("beta", 2, Promotion.ALLOWED, false);
  private Node gamma = node("gamma", 3, Promotion.ALLOWED, false);
  private final Map<String, List<ReplicationSlot>> slots = new HashMap<>();
  private final Map<NodeId, String> slotNames = new HashMap<>();
  private final List<String> unresponsiveNodes = new ArrayList<>();
  private boolean primaryWritable = true;
  private boolean paused;
  private Set<String> awaitedNames = Set.of();

  SlotRulesTest() {
    slotNames.put(beta.id(), "beta");
    slotNames.put(gamma.id(), "gamma");
  }

  @Test
  void createsSlotsOnEveryPromotableServer() {
    assertThat(tasks())
        .containsExactlyInAnyOrder(
            new Create(alpha, "beta", beta),
            new Create(alpha, "gamma", gamma),
            new Create(beta, "gamma", gamma),
            new Create(gamma, "beta", beta));
  }

  @Test
  void keepsActiveSlots() {
    setUpAllSlots();

    assertThat(tasks()).isEmpty();
  }

  @Test
  void advancesAStandbysSlotUpToItsReplayPosition() {
    setUpAllSlots();
    setSlots("beta", new ReplicationSlot("gamma", false, new Lsn(40), 60, false, false));
    setSlots("gamma", new ReplicationSlot("beta", false, new Lsn(40), 60, false, false));

    assertThat(tasks())
        .containsExactlyInAnyOrder(
            // Gamma has flushed 80; beta has flushed 100, and gamma has replayed 70.
            new Advance(beta, "gamma", new Lsn(80)), new Advance(gamma, "beta", new Lsn(70)));
  }

  @Test
  void doesNotAdvanceADirectStandbysSlotOnThePrimary() {
    setUpAllSlots();
    setSlots(
        "alpha",
        new ReplicationSlot("beta", true, new Lsn(40), 60, false, false),
        new ReplicationSlot("gamma", false, new Lsn(1), 99, false, false));

    assertThat(tasks()).isEmpty();
  }

  /** Gamma streams from beta. */
  @Test
  void advancesCascadingStandbySlotOnPrimary() {
    setUpCascade();
    addSlot("alpha", "gamma", false, 1, LIMIT_BYTES + 1);
    assertThat(tasks()).containsExactly(new Advance(alpha, "gamma", new Lsn(80)));

    unresponsiveNodes.add("gamma");
    assertThat(tasks())
        .as("beta hears it")
        .containsExactly(new Advance(alpha, "gamma", new Lsn(75)));
  }

  /** It keeps rows that gamma asks for by the other slot. */
  @Test
  void clearsXminOfCascadingStandbySlotOnPrimary() {
    setUpCascade();
    addSlot("alpha", new ReplicationSlot("gamma", false, new Lsn(80), 0, false, true));

    assertThat(tasks()).singleElement().isInstanceOf(Renew.class).extracting("on").isEqualTo(alpha);
  }

  @Test
  void invalidatedSlotRequiresNoBaseBackupIfOwnerStreamsElsewhere() {
    setUpCascade();
    unresponsiveNodes.add("gamma");
    addSlot("alpha", new ReplicationSlot("gamma", false, null, 0, true, false));

    assertThat(tasks()).containsExactly(new Drop(alpha, "gamma", "it was invalidated"));
  }

  @Test
  void neverDropsAnUnknownSlot() {
    setUpAllSlots();
    addSlot("alpha", "backup", false, 1, LIMIT_BYTES + 1);

    assertThat(tasks())
        .singleElement()
        .satisfies(task -> assertThat(task).isInstanceOf(Warn.class))
        .extracting(SlotTask::slot)
        .isEqualTo("backup");
  }

  @Test
  void neverDropsAnActiveSlot() {
    setUpAllSlots();
    addSlot("alpha", "gamma", true, 1, LIMIT_BYTES + 1);

    assertThat(tasks()).isEmpty();
  }

  @Test
  void warnsThenDropsDeadNodesSlotAtRetentionLimit() {
    setUpAllSlots();
    unresponsiveNodes.add("gamma");
    addSlot("alpha", "gamma", false, 1, LIMIT_BYTES / 2);
    assertThat(tasks()).isEmpty();

    addSlot("alpha", "gamma", false, 1, LIMIT_BYTES / 2 + 1);
    assertThat(tasks()).singleElement().isInstanceOf(Warn.class);

    addSlot("alpha", "gamma", false, 1, LIMIT_BYTES + 1);
    assertThat(tasks())
        .singleElement()
        .isEqualTo(
            new Drop(
                alpha,
                "gamma",
                "it is inactive and retains 1001 bytes of WAL; the policy allows 1000:"
                    + " gamma needs a new base backup",
                true));
  }

  @Test
  void createsNoSlotForAnUnresponsiveNode() {
    setUpAllSlots();
    unresponsiveNodes.add("gamma");
    slots.clear();

    assertThat(tasks()).containsExactly(new Create(alpha, "beta", beta));
  }

  @Test
  void dropsARejoinedNodesOwnSlot() {
    setUpAllSlots();
    setSlots(
        "beta",
        new ReplicationSlot("gamma", false, new Lsn(80), 0, false, false),
        new ReplicationSlot("beta", false, new Lsn(1), 9, false, false));

    assertThat(tasks()).containsExactly(new Drop(beta, "beta", "beta does not stream from itself"));
  }

  /** Its logical subscribers would get nothing any more. */
  @Test
  void advancesPrimarysOwnSlotWhenSubscribersWaitForIt() {
    setUpAllSlots();
    slotNames.put(alpha.id(), "alpha");
    awaitedNames = Set.of("alpha", "beta", "gamma");
    addSlot("alpha", "alpha", false, 1, 99);

    assertThat(tasks()).containsExactly(new Advance(alpha, "alpha", new Lsn(100)));
  }

  @Test
  void dropsSlotsOnNonPromotableNodeUnlessInMaintenance() {
    setUpAllSlots();
    gamma = node("gamma", 3, Promotion.NEVER, false);
    assertThat(tasks()).containsExactly(new Drop(gamma, "beta", "gamma will not be the primary"));

    gamma = node("gamma", 3, Promotion.NEVER, true);
    assertThat(tasks()).isEmpty();
  }

  /** It finds its WAL there when its link is back. */
  @Test
  void upstreamStandbyKeepsSlotOfItsCascadingStandby() {
    setUpCascade();
    beta = node("beta", 2, Promotion.NEVER, false);
    setSlots("beta", new ReplicationSlot("gamma", false, new Lsn(75), 0, false, false));
    assertThat(tasks()).isEmpty();

    setSlots("beta", new ReplicationSlot("gamma", false, new Lsn(75), 0, false, true));
    assertThat(tasks())
        .containsExactly(
            new Warn(
                beta,
                "gamma",
                "it is inactive, and it keeps VACUUM on the primary from removing rows"));

    setSlots(
        "beta", new ReplicationSlot("gamma", false, new Lsn(75), LIMIT_BYTES + 1, false, true));
    assertThat(tasks()).singleElement().isInstanceOf(Drop.class);
  }

  /** A new one would begin where beta restarts from, and gamma finds less there than it needs. */
  @Test
  void keepsSlotOfDisconnectedCascadingStandby() {
    setUpCascade();
    setSlots("beta", new ReplicationSlot("gamma", false, new Lsn(75), 0, false, true));
    assertThat(tasks()).as("it is up").containsExactly(new Advance(beta, "gamma", new Lsn(80)));

    unresponsiveNodes.add("gamma");
    assertThat(tasks()).singleElement().isInstanceOf(Warn.class);
  }

  /** Before 18 a standby may stream by one. */
  @Test
  void recreatesAnInvalidatedSlotEvenIfActive() {
    setUpAllSlots();
    setSlots(
        "alpha",
        new ReplicationSlot("beta", false, null, 0, true, false),
        new ReplicationSlot("gamma", true, new Lsn(80), 0, true, false));

    assertThat(tasks())
        .containsExactly(
            new Renew(alpha, "beta", "it was invalidated"),
            new Renew(alpha, "gamma", "it was invalidated"));
  }

  /** Such a slot results from omitting {@code immediately_reserve}. */
  @Test
  void recreatesASlotThatReservesNoWal() {
    setUpAllSlots();
    setSlots("beta", new ReplicationSlot("gamma", false, null, 0, false, false));

    assertThat(tasks()).containsExactly(new Renew(beta, "gamma", "it reserved no WAL"));
  }

  @Test
  void dropsADeadNodesInvalidatedSlot() {
    setUpAllSlots();
    unresponsiveNodes.add("gamma");
    addSlot("alpha", new ReplicationSlot("gamma", false, null, 0, true, false));

    assertThat(tasks())
        .containsExactly(
            new Drop(alpha, "gamma", "it was invalidated: gamma needs a new base backup"));
  }

  /** On the primary it says what its standby still reads. */
  @Test
  void recreatesASlotWithAStaleXmin() {
    setUpAllSlots();
    setSlots(
        "alpha",
        new ReplicationSlot("beta", false, new Lsn(80), 0, false, true),
        new ReplicationSlot("gamma", true, new Lsn(80), 0, false, true));
    setSlots("beta", new ReplicationSlot("gamma", false, new Lsn(80), 0, false, true));
    setSlots("gamma", new ReplicationSlot("backup", false, new Lsn(80), 0, false, true));

    assertThat(tasks())
        .satisfiesExactlyInAnyOrder(
            task -> assertThat(task).isInstanceOf(Renew.class).extracting("on").isEqualTo(beta),
            task -> assertThat(task).isEqualTo(new Create(gamma, "beta", beta)),
            task ->
                assertThat(task).isInstanceOf(Warn.class).extracting("slot").isEqualTo("backup"));
    unresponsiveNodes.add("gamma");
    assertThat(tasks()).singleElement().isInstanceOf(Renew.class);
  }

  /** A former primary that was shut down cleanly returns with the slot of the current primary. */
  @Test
  void clearsTheXminOfThePrimarysSlotOnAStandby() {
    setUpAllSlots();
    slotNames.put(alpha.id(), "alpha");
    setSlots(
        "beta",
        new ReplicationSlot("gamma", false, new Lsn(80), 0, false, false),
        new ReplicationSlot("alpha", false, new Lsn(80), 0, false, true));

    assertThat(tasks())
        .filteredOn(Renew.class::isInstance)
        .singleElement()
        .extracting(SlotTask::slot)
        .isEqualTo("alpha");
  }

  @Test
  void slotNameSharedByTwoNodesHasNoOwner() {
    setUpAllSlots();
    slotNames.put(alpha.id(), "gamma");
    slots.clear();

    assertThat(tasks()).extracting(SlotTask::slot).containsOnly("beta");
  }

  @Test
  void plansNoSlotTasksWithoutWritablePrimary() {
    primaryWritable = false;
    assertThat(tasks()).isEmpty();

    primaryWritable = true;
    unresponsiveNodes.add("alpha");
    assertThat(tasks()).isEmpty();
  }

  @Test
  void advancesCopiesButCreatesNoneDuringAPause() {
    paused = true;
    setSlots("beta", new ReplicationSlot("gamma", false, new Lsn(40), 60, false, false));

    assertThat(tasks()).containsExactly(new Advance(beta, "gamma", new Lsn(80)));
  }

  @Test
  void dropsAnOversizedCopyButNotItsOriginalDuringAPause() {
    paused = true;
    unresponsiveNodes.add("gamma");
    var oversized = new ReplicationSlot("gamma", false, new Lsn(1), LIMIT_BYTES + 1, false, false);
    setSlots("alpha", oversized);
    setSlots("beta", oversized);

    assertThat(tasks())
        .singleElement()
        .isInstanceOfSatisfying(Drop.class, drop -> assertThat(drop.on()).isEqualTo(beta));
  }

  private void setUpAllSlots() {
    setSlots(
        "alpha",
        new ReplicationSlot("beta", true, new Lsn(80), 0, false, false),
        new ReplicationSlot("gamma", true, new Lsn(80), 0, false, false));
    setSlots("beta", new ReplicationSlot("gamma", false, new Lsn(80), 0, false, false));
    setSlots("gamma", new ReplicationSlot("beta", false, new Lsn(80), 0, false, false));
  }

  @Test
  void copiesAndAdvancesTheSlotOfAWalConsumer() {
    setUpAllSlots();
    addSlot("alpha", "barman", true, 60, 40);
    addSlot("beta", BARMAN_COPY, false, 10, 90);

    assertThat(tasks())
        .containsExactly(
            new Advance(beta, BARMAN_COPY, new Lsn(60)),
            new SlotTask.CreateCopy(gamma, BARMAN_COPY));
  }

  @Test
  void dropsTheCopyOfADroppedSlotButNotAUsersSlotOfTheSameName() {
    setUpAllSlots();
    addSlot("beta", BARMAN_COPY, false, 10, 90);
    addSlot("beta", "barman", false, 10, 90);

    assertThat(tasks())
        .containsExactly(new Drop(beta, BARMAN_COPY, "the copy is no longer needed"));
  }

  @Test
  void newPrimaryKeepsItsCopyUntilTheConsumerConnects() {
    setUpAllSlots();
    addSlot("alpha", BARMAN_COPY, false, 10, 90);
    addSlot("beta", BARMAN_COPY, false, 10, 90);
    assertThat(tasks()).containsExactly(new SlotTask.Activate(alpha, "barman"));

    addSlot("alpha", "barman", false, 10, 90);
    assertThat(tasks()).isEmpty();

    addSlot("alpha", "barman", true, 10, 90);
    assertThat(tasks()).contains(new Drop(alpha, BARMAN_COPY, "the copy is no longer needed"));
  }

  @Test
  void dropsAnActivatedSlotThatItsConsumerNeverUsesAtTheLimit() {
    setUpAllSlots();
    addSlot("alpha", BARMAN_COPY, false, 10, LIMIT_BYTES + 1);
    addSlot("alpha", "barman", false, 10, LIMIT_BYTES + 1);

    assertThat(tasks())
        .filteredOn(Drop.class::isInstance)
        .extracting(SlotTask::slot)
        .containsExactly("barman", BARMAN_COPY);
  }

  private void addSlot(String node, String name, boolean active, long restart, long retained) {
    addSlot(node, new ReplicationSlot(name, active, new Lsn(restart), retained, false, false));
  }

  /** Replaces a slot of the same name. */
  private void addSlot(String node, ReplicationSlot slot) {
    slots.get(node).removeIf(it -> it.name().equals(slot.name()));
    slots.get(node).add(slot);
  }

  private void setUpCascade() {
    setUpAllSlots();
    addSlot("alpha", "gamma", false, 80, 0);
    setSlots("beta", new ReplicationSlot("gamma", true, new Lsn(75), 0, false, false));
  }

  private void setSlots(String node, ReplicationSlot... nodeSlots) {
    slots.put(node, new ArrayList<>(List.of(nodeSlots)));
  }

  private List<SlotTask> tasks() {
    Cluster cluster =
        Clusters.orders(new UUID(0, 9), List.of(alpha, beta, gamma), paused).with(policy());
    List<ServerSlotState> servers = new ArrayList<>();
    addIfResponding(servers, server(alpha, !primaryWritable, "", 100, 100));
    addIfResponding(servers, server(beta, true, "beta", 100, 90));
    addIfResponding(servers, server(gamma, true, "gamma", 80, 70));
    return SlotRules.tasks(cluster, servers, slotNames);
  }

  private void addIfResponding(List<ServerSlotState> servers, ServerSlotState server) {
    if (!unresponsiveNodes.contains(server.node().name())) {
      servers.add(server);
    }
  }

  private ServerSlotState server(
      Node node, boolean standby, String slot, long flushed, long replayed) {
    return new ServerSlotState(
        node,
        standby,
        slot,
        "",
        awaitedNames,
        new Lsn(flushed),
        new Lsn(replayed),
        slots.getOrDefault(node.name(), List.of()));
  }

  private static Policy policy() {
    return Policy.FASTEST.with(PolicyField.SLOT_LIMIT_BYTES, LIMIT_BYTES);
  }

  private static Node node(String name, int number, Promotion promotion, boolean maintenance) {
    HostPort address = new HostPort(name, 5432);
    NodeId id = new NodeId(new UUID(0, number));
    return new Node(id, name, "here", address, address, promotion, 0, maintenance);
  }
}
