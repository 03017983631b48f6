package org.failoverdashboard.faults;

import static org.assertj.core.api.Assertions.assertThat;

import java.time.Duration;
import org.failoverdashboard.core.api.ProposedFailover;
import org.failoverdashboard.lab.LabNode;
import org.failoverdashboard.lab.network.LinkFault;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/** A primary and a standby at home, and a standby that needs approval in a second site. */
@Timeout(240)
@Tag("regions")
@Tag("fault")
class TwoSitesIT extends DedicatedLab {
  @Override
  FaultLab.Plan plan() {
    return FaultLab.plan()
        .nodes("eu", "eu2", "us")
        .policy(Policies.withShortDelays("other_domains", "manual"));
  }

  /** The lab names each node after its region, so the two at home start in different ones. */
  @BeforeEach
  void joinHomeRegions() {
    lab.updateNode(lab.cluster.nodes().get(1), "region_code", "eu");
  }

  private LabNode standbyIn(String region) {
    return lab.standbys().stream()
        .filter(it -> it.region().startsWith(region))
        .findFirst()
        .orElseThrow();
  }

  /** The lab checks afterward that no acknowledged row is lost. */
  @Test
  @Tag("core")
  void crashPromotesLocalStandbyAlthoughDistantOneIsAhead() {
    LabNode primary = lab.primary();
    LabNode local = standbyIn("eu");
    LabNode distant = standbyIn("us");
    long term = lab.term();
    primary.replicationProxy().fault(local.name(), LinkFault.SILENT);
    lab.execute(primary, "create table ahead as select generate_series(1, 500000) id");
    assertThat(FaultLab.queryText(local, "select to_regclass('ahead') is null")).isEqualTo("t");

    primary.server().killHost();

    assertThat(lab.awaitFailoverFrom(primary)).isEqualTo(local);
    lab.assertTerm(term + 1);
    assertThat(FaultLab.queryText(local, "select count(*) from ahead")).isEqualTo("500000");
    lab.await("the distant standby follows", () -> distant.streamsFrom(local));
  }

  @Test
  void unreachableSourceLeadsToApprovalWithoutPromotion() {
    LabNode primary = lab.primary();
    LabNode local = standbyIn("eu");
    primary.replicationProxy().fault(local.name(), LinkFault.SILENT);
    standbyIn("us").replicationProxy().fault(local.name(), LinkFault.SILENT);
    lab.awaitWrite();
    lab.sleep(Duration.ofSeconds(1));

    primary.server().killHost();

    lab.awaitEvent("incident.blocked", it -> it.actor().equals(ProposedFailover.RULE));
    lab.assertNoFailoverFor(Duration.ofSeconds(8));
  }

  @Test
  void lostSiteLeavesDistantStandbyAttached() {
    LabNode distant = standbyIn("us");
    long term = lab.term();
    standbyIn("eu").server().killHost();
    lab.sleep(Duration.ofSeconds(1));
    lab.primary().server().killHost();

    lab.awaitEvent("incident.blocked", it -> it.actor().equals(ProposedFailover.RULE));
    lab.assertNoFailoverFor(Duration.ofSeconds(3));
    lab.assertTerm(term);
    assertThat(FaultLab.queryText(distant, "show primary_conninfo")).isNotEmpty();
  }
}
