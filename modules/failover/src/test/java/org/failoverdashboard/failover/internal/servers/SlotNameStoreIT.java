package org.failoverdashboard.failover.internal.servers;

import static org.assertj.core.api.Assertions.assertThat;

import java.sql.SQLException;
import java.util.Map;
import java.util.Set;
import java.util.UUID;
import org.failoverdashboard.common.postgres.Sql;
import org.failoverdashboard.failover.internal.OneCluster;
import org.failoverdashboard.failover.internal.repository.StandbyUpstreamStore;
import org.failoverdashboard.regions.api.inventory.NodeId;
import org.failoverdashboard.regions.standalone.SecretTools;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** By which slot a node streams, and from whom, is known from the control database. */
@Tag("operations")
class SlotNameStoreIT extends OneCluster {
  private static final String SECRET_KEY = "MDEyMzQ1Njc4OTAxMjM0NTY3ODkwMTIzNDU2Nzg5MDE=";

  @Test
  void remembersSlotsOfUnavailableNodes() throws SQLException {
    SlotNameStore slots = new SlotNameStore(database);

    slots.save(candidate.id(), "first");
    slots.save(candidate.id(), "heir");
    slots.save(new NodeId(new UUID(0, 77)), "of_no_node_here");

    assertThat(new SlotNameStore(database).read())
        .containsExactly(Map.entry(candidate.id(), "heir"));
  }

  @Test
  void remembersTheNamesOfRenamedSlotsAndDeletedNodes() throws SQLException {
    SlotNameStore slots = new SlotNameStore(database);
    slots.save(candidate.id(), "first");
    slots.save(candidate.id(), "second");
    assertThat(slots.readOrphans().values()).containsExactly(Set.of("first"));

    slots.forgetOrphan(slots.readOrphans().keySet().iterator().next(), "first");
    Sql.update(database, "delete from node where id = ?", candidate.id().value());
    assertThat(slots.readOrphans().values()).containsExactly(Set.of("second"));
  }

  @Test
  void storesUpstreamEncrypted() throws SQLException {
    StandbyUpstreamStore upstreams =
        new StandbyUpstreamStore(database, SecretTools.cipher(SECRET_KEY, null));

    upstreams.save(candidate.id(), "host=old password=x");
    upstreams.save(candidate.id(), "host=old password=y");
    upstreams.save(new NodeId(new UUID(0, 77)), "host=of_no_node_here");

    assertThat(upstreams.read()).containsExactly(Map.entry(candidate.id(), "host=old password=y"));
    String other = SECRET_KEY.replace('M', 'N');
    assertThat(new StandbyUpstreamStore(database, SecretTools.cipher(other, null)).read())
        .isEmpty();
  }
}
