package org.failoverdashboard.failover.internal.servers;

import static org.assertj.core.api.Assertions.assertThat;

import java.sql.SQLException;
import java.util.Map;
import java.util.UUID;
import org.failoverdashboard.failover.internal.OneCluster;
import org.failoverdashboard.failover.internal.repository.StandbyUpstreamStore;
import org.failoverdashboard.regions.api.inventory.NodeId;
import org.failoverdashboard.regions.api.secrets.SecretTools;
import org.junit.jupiter.api.Test;

/** By which slot a node streams, and from whom, is known from the control database. */
class SlotNameStoreIT extends OneCluster {
  private static final String KEY = "MDEyMzQ1Njc4OTAxMjM0NTY3ODkwMTIzNDU2Nzg5MDE=";

  @Test
  void remembersSlotsOfUnavailableNodes() throws SQLException {
    SlotNameStore slots = new SlotNameStore(database);

    slots.save(heir.id(), "first");
    slots.save(heir.id(), "heir");
    slots.save(new NodeId(new UUID(0, 77)), "of_no_node_here");

    assertThat(new SlotNameStore(database).read()).containsExactly(Map.entry(heir.id(), "heir"));
  }

  @Test
  void storesUpstreamEncrypted() throws SQLException {
    StandbyUpstreamStore upstreams =
        new StandbyUpstreamStore(database, SecretTools.cipher(KEY, null));

    upstreams.save(heir.id(), "host=old password=x");
    upstreams.save(heir.id(), "host=old password=y");
    upstreams.save(new NodeId(new UUID(0, 77)), "host=of_no_node_here");

    assertThat(upstreams.read()).containsExactly(Map.entry(heir.id(), "host=old password=y"));
    String other = KEY.replace('M', 'N');
    assertThat(new StandbyUpstreamStore(database, SecretTools.cipher(other, null)).read())
        .isEmpty();
  }
}
