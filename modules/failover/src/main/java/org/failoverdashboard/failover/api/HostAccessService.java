package org.failoverdashboard.failover.api;

import java.util.Optional;
import org.failoverdashboard.common.events.Actor;
import org.failoverdashboard.regions.api.inventory.Cluster;
import org.failoverdashboard.regions.api.inventory.Node;
import org.jspecify.annotations.Nullable;

/** Manages the restricted SSH access to the database hosts. */
public interface HostAccessService {
  /** Returns the installation's public key. The key pair is created on first use. */
  String publicKey() throws InterruptedException;

  Optional<HostAccess> find(Node node);

  /** Stores a node's host access, or removes it if it is null. */
  void update(Cluster cluster, Node node, @Nullable HostAccess access, Actor actor);
}
