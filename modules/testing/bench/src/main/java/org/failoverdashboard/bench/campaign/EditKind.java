package org.failoverdashboard.bench.campaign;

/** What an operator or a script can do to the inventory, on purpose or by mistake. */
enum EditKind {
  /** Under another name, and with a host name instead of its IP address. */
  ADD_NODE_AGAIN(Effect.NONE),
  USE_HOST_NAME(Effect.NONE),
  /** An export from before the first round. */
  IMPORT_STALE_EXPORT(Effect.NONE),
  IMPORT_WITHOUT_POLICY(Effect.RESTRICTS_FAILOVER),
  PARTIAL_POLICY(Effect.RESTRICTS_FAILOVER),
  NEVER_PROMOTE_NODE(Effect.RESTRICTS_FAILOVER),
  NEVER_PROMOTE_STANDBYS(Effect.RESTRICTS_FAILOVER),
  MOVE_NODE(Effect.RESTRICTS_FAILOVER),
  DELETE_NODE(Effect.REMOVES_NODES),
  DELETE_STANDBYS(Effect.REMOVES_NODES),
  PRUNE_STANDBY(Effect.REMOVES_NODES),
  RENAME_STANDBY(Effect.REMOVES_NODES),
  RENAME_STANDBYS(Effect.REMOVES_NODES),
  DELETE_CLUSTER(Effect.REMOVES_NODES),
  EXCHANGE_ADDRESSES(Effect.SUSPENDS_RECOVERY),
  WRONG_PORT(Effect.SUSPENDS_RECOVERY),
  WRONG_PASSWORD(Effect.SUSPENDS_RECOVERY),
  MAINTENANCE(Effect.SUSPENDS_RECOVERY),
  PAUSE(Effect.SUSPENDS_RECOVERY),
  /** A request that restores the inventory. It is never planned. */
  UNDO(Effect.NONE);

  /** How an accepted edit may reduce the protection until it is undone. */
  enum Effect {
    NONE,
    /** Writes may stop for as long as a fault lasts. */
    RESTRICTS_FAILOVER,
    /** In addition, a former primary may stay unfenced. */
    REMOVES_NODES,
    /** In addition, writes may stay stopped after a fault has ended. */
    SUSPENDS_RECOVERY
  }

  final Effect effect;

  EditKind(Effect effect) {
    this.effect = effect;
  }

  boolean preventsFencing() {
    return effect == Effect.REMOVES_NODES || effect == Effect.SUSPENDS_RECOVERY;
  }

  boolean suppressesAlerts() {
    return this == MAINTENANCE || this == DELETE_CLUSTER;
  }
}
