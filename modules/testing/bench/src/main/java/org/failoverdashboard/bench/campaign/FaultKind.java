package org.failoverdashboard.bench.campaign;

/** What can happen to a host, with the commands of {@code campaign.sh} that start and end it. */
enum FaultKind {
  CRASH("crash", "start"),
  SHUTDOWN("stop", "start"),
  POWER_LOSS("power-off", "power-on"),
  /** Also affects the cluster's other nodes in that region, and the region's member of a group. */
  REGION_LOSS("power-off", "power-on"),
  FREEZE("freeze", "resume"),
  ISOLATION("block isolated", "unblock isolated"),
  MONITORING_DROPPED("block unmonitored", "unblock unmonitored"),
  MONITORING_REJECTED("block rejected", "unblock rejected"),
  REPLICATION_DROPPED("block unreplicated", "unblock unreplicated"),
  FULL_DISK("fill-disk", "free-disk"),
  SLOW_DISK("slow-disk 2", "end slow-disk"),
  HUNG_DISK("slow-disk 600", "end slow-disk"),
  THIN_LINK("thin-link", "restore-link"),
  /** An operator's request through the REST API. */
  SWITCHOVER("", "");

  final String start;
  final String end;

  FaultKind(String start, String end) {
    this.start = start;
    this.end = end;
  }

  boolean disconnectsHost() {
    return this == POWER_LOSS || this == REGION_LOSS || this == FREEZE || this == ISOLATION;
  }

  /** The product may start such a server before the fault ends, so another fault can overlap. */
  boolean leavesHostIntact() {
    return this == CRASH || this == SHUTDOWN || this == SWITCHOVER;
  }
}
