package org.failoverdashboard.failover.internal.servers;

import static org.assertj.core.api.Assertions.assertThat;

import java.sql.SQLException;
import java.util.Map;
import java.util.UUID;
import org.failoverdashboard.failover.internal.OneCluster;
import org.failoverdashboard.failover.internal.ledger.UpstreamRows;
import org.failoverdashboard.regions.api.inventory.NodeId;
import org.failoverdashboard.regions.api.secrets.SecretTools;
import org.junit.jupiter.api.Test;

/** By which slot a node streams, and from whom, is known from the control database. */
class SlotRowsIT extends OneCluster {
  private static final String KEY = "MDEyMzQ1Njc4OTAxMjM0NTY3ODkwMTIzNDU2Nzg5MDE=";

  @Test
  void remembersSlotsOfUnavailableNodes() throws SQLException {
    SlotRows slots = new SlotRows(database);

    slots.note(heir.id(), "first");
    slots.note(heir.id(), "heir");
    slots.note(new NodeId(new UUID(0, 77)), "of_no_node_here");

    assertThat(new SlotRows(database).read()).containsExactly(Map.entry(heir.id(), "heir"));
  }

  @Test
  void storesUpstreamEncrypted() throws SQLException {
    UpstreamRows upstreams = new UpstreamRows(database, SecretTools.sealer(KEY, null));

    upstreams.note(heir.id(), "host=old password=x");
    upstreams.note(heir.id(), "host=old password=y");
    upstreams.note(new NodeId(new UUID(0, 77)), "host=of_no_node_here");

    assertThat(upstreams.read()).containsExactly(Map.entry(heir.id(), "host=old password=y"));
    String other = KEY.replace('M', 'N');
    assertThat(new UpstreamRows(database, SecretTools.sealer(other, null)).read()).isEmpty();
  }
}
