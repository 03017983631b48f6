package org.failoverdashboard.faults;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.List;
import java.util.Map;
import org.failoverdashboard.faults.FailoverBreakpoint.Moment;
import org.failoverdashboard.fixtures.NodeFixtures;
import org.failoverdashboard.lab.LabNode;
import org.failoverdashboard.regions.api.inventory.NodeId;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/**
 * Scenario 20: the standby that is being promoted dies; two of three standbys hold every commit.
 */
@Timeout(240)
@Tag("slow")
@Tag("fault")
class DyingCandidateIT extends DedicatedLab {
  @Override
  FaultLab.Plan plan() {
    return FaultLab.plan()
        .nodes("eu", "us", "ap", "sa")
        .observers("one")
        .parameters(
            Map.of(
                "synchronous_standby_names",
                "ANY 2 (\"orders-eu\", \"orders-us\", \"orders-ap\", \"orders-sa\")"));
  }

  @Test
  @Tag("long")
  void scenario20_aCandidateThatDiesBeforeItIsPromotedIsFollowedByTheNextInTheSameTerm() {
    LabNode old = lab.primary();
    long term = lab.term();
    int timeline = lab.timeline(old);
    LabNode chosen;
    try (FailoverBreakpoint failoverBreakpoint =
        new FailoverBreakpoint(lab.room, "one", Moment.PROMOTE)) {
      old.server().killHost();
      lab.await("somebody is chosen", failoverBreakpoint::reached);
      chosen = lab.cluster.node(failoverBreakpoint.node());

      chosen.server().killHost();
      failoverBreakpoint.letItBeRecorded();
    }

    LabNode fresh = lab.awaitFailoverFrom(old);
    assertThat(fresh).isNotEqualTo(chosen);
    lab.assertTerm(term + 1);
    assertThat(lab.timeline(fresh)).isEqualTo(timeline + 1);
  }

  @Test
  void scenario20_aPromotedServerThatDiesBeforeItIsPublishedIsFollowedByTheNext() {
    promotedAndDead();
  }

  /** It may have been promoted on the same timeline as the next one. */
  @Test
  @Tag("long")
  void scenario20_aPromotedServerThatDiedIsFencedWhenItReturns() {
    LabNode chosen = promotedAndDead();

    chosen.server().start();

    lab.await(
        "it is fenced when it returns",
        () ->
            lab.told("cluster.stray_primary_fenced").stream()
                .anyMatch(emittedEvent -> emittedEvent.payload().contains(chosen.name())));
  }

  /** Scenarios 10 and 20 at once: whoever leads next finds a promotion, and nobody promoted. */
  @Test
  @Tag("long")
  void scenario20_aPromotedServerThatDiesWithItsLeaderIsFollowedByTheNextInTheSameTerm() {
    FailoverAssertions before = FailoverAssertions.from(lab);
    LabNode chosen;
    try (LeaderHandoverFixture handoverFixture = LeaderHandoverFixture.at(lab, Moment.PUBLISH)) {
      before.primary().server().killHost();
      handoverFixture.awaitTheMoment();
      chosen = promoted();

      chosen.server().killHost();
      handoverFixture.dieBeforeTheRecord();

      lab.await(
          "one that lives is the primary",
          () ->
              !List.of(before.primary(), chosen).contains(lab.primary())
                  && lab.primary().isPrimary());
    }
    lab.assertTerm(before.term() + 1);
  }

  /** One that dies when it was seen without its standbys is replaced by an operator only. */
  private LabNode promoted() {
    LabNode chosen =
        lab.cluster.nodes().stream().filter(LabNode::isPrimary).findFirst().orElseThrow();
    NodeId id = NodeFixtures.node(chosen).id();
    lab.await(
        "its standbys are seen to hold all",
        () -> lab.seats().getFirst().observer().knowsWhatIsHeld(FaultLab.CLUSTER, id));
    return chosen;
  }

  private LabNode promotedAndDead() {
    LabNode old = lab.primary();
    LabNode chosen;
    try (FailoverBreakpoint failoverBreakpoint =
        new FailoverBreakpoint(lab.room, "one", Moment.PUBLISH)) {
      old.server().killHost();
      lab.await("somebody is promoted", failoverBreakpoint::reached);
      chosen = promoted();

      chosen.server().killHost();
      failoverBreakpoint.letItBeRecorded();
    }

    lab.await(
        "one that lives is the primary",
        () -> !List.of(old, chosen).contains(lab.primary()) && lab.primary().isPrimary());
    return chosen;
  }
}
