package org.failoverdashboard.lab;

import java.nio.file.Path;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.Collectors;
import org.failoverdashboard.embedded.ProcessUser;
import org.jspecify.annotations.Nullable;

/**
 * The specification of a lab cluster.
 *
 * @param nodes the first starts as the primary
 * @param synchronous whether commits wait for one standby
 * @param parameters additional PostgreSQL settings
 * @param directory for data and logs; created if missing
 * @param user the operating system user
 * @param proxied whether connections pass through fault proxies
 * @param installed another PostgreSQL installation to use; null for the bundled one
 */
public record LabSpec(
    String name,
    List<NodeSpec> nodes,
    boolean synchronous,
    Map<String, String> parameters,
    int walSegmentMegabytes,
    Path directory,
    ProcessUser user,
    boolean proxied,
    @Nullable Path installed) {

  /**
   * PostgreSQL's default is 16. A promotion writes and syncs a whole segment. All servers of a lab
   * share one disk, so larger segments would mostly measure that disk.
   */
  public static final int WAL_SEGMENT_MEGABYTES = 1;

  /** A node's name and the code of its region. */
  public record NodeSpec(String name, String region) {}

  public LabSpec {
    nodes = List.copyOf(nodes);
    parameters = Map.copyOf(parameters);
    if (nodes.isEmpty()) {
      throw new IllegalArgumentException("cluster " + name + " has no nodes");
    }
  }

  /** A synchronous cluster with one node in each region, named {@code <cluster>-<region>}. */
  public static LabSpec synchronous(String name, Path directory, String... regions) {
    return acrossRegions(name, directory, true, regions);
  }

  /** An asynchronous one. */
  public static LabSpec asynchronous(String name, Path directory, String... regions) {
    return acrossRegions(name, directory, false, regions);
  }

  private static LabSpec acrossRegions(
      String name, Path directory, boolean synchronous, String... regions) {
    List<NodeSpec> nodes = new ArrayList<>();
    for (String region : regions) {
      nodes.add(new NodeSpec(name + "-" + region, region));
    }
    return new LabSpec(
        name,
        nodes,
        synchronous,
        Map.of(),
        WAL_SEGMENT_MEGABYTES,
        directory,
        ProcessUser.detect(),
        true,
        null);
  }

  /** A copy with more PostgreSQL parameters; they replace those of the same name. */
  public LabSpec with(Map<String, String> extraParameters) {
    Map<String, String> mergedParameters = new LinkedHashMap<>(parameters);
    mergedParameters.putAll(extraParameters);
    return new LabSpec(
        name,
        nodes,
        synchronous,
        mergedParameters,
        walSegmentMegabytes,
        directory,
        user,
        proxied,
        installed);
  }

  /** A copy without proxies, whose work would be done by the cores that the servers need. */
  public LabSpec withoutProxies() {
    return new LabSpec(
        name,
        nodes,
        synchronous,
        parameters,
        walSegmentMegabytes,
        directory,
        user,
        false,
        installed);
  }

  /** A copy with WAL segments of that size, in MiB: a power of two up to 32. */
  public LabSpec walSegmentsOf(int megabytes) {
    return new LabSpec(
        name, nodes, synchronous, parameters, megabytes, directory, user, proxied, installed);
  }

  /**
   * A copy with PostgreSQL 18's defaults instead of the lab's tuning. It keeps {@code
   * wal_keep_size}, because the lab uses no replication slots.
   */
  public LabSpec withPostgresDefaults() {
    return walSegmentsOf(16)
        .with(
            Map.of(
                "wal_init_zero",
                "on",
                "wal_log_hints",
                "off",
                "wal_sender_timeout",
                "60s",
                "wal_receiver_timeout",
                "60s",
                "wal_receiver_status_interval",
                "10s",
                "io_method",
                "worker",
                "shared_buffers",
                "128MB"));
  }

  /** A copy for the programs below that directory, as {@code /usr/lib/postgresql/15}. */
  public LabSpec installedIn(Path postgresHome) {
    return new LabSpec(
        name,
        nodes,
        synchronous,
        parameters,
        walSegmentMegabytes,
        directory,
        user,
        proxied,
        postgresHome);
  }

  /** The parameters of every node; all are alike, so that any may become the primary. */
  Map<String, String> allParameters() {
    Map<String, String> mergedParameters = new LinkedHashMap<>();
    mergedParameters.put("fsync", "on");
    mergedParameters.put("wal_log_hints", "on");
    mergedParameters.put("wal_keep_size", "1GB");
    // initdb would make them as small as its segments are.
    mergedParameters.put("min_wal_size", "80MB");
    mergedParameters.put("max_wal_size", "1GB");
    mergedParameters.put("wal_sender_timeout", "10s");
    mergedParameters.put("wal_receiver_timeout", "10s");
    mergedParameters.put("wal_receiver_status_interval", "1s");
    mergedParameters.put("hot_standby_feedback", "off");
    if (installed == null) {
      // Workers for I/O, from 18 on, would be three more processes of each server, on a machine
      // that carries all.
      mergedParameters.put("io_method", "sync");
    }
    // They share its disk as well, so new segments are not filled with zeros unless asked for.
    mergedParameters.put("wal_init_zero", "off");
    mergedParameters.put("synchronous_standby_names", synchronous ? quorumStandbyNames() : "");
    mergedParameters.putAll(parameters);
    return mergedParameters;
  }

  private String quorumStandbyNames() {
    return nodes.stream()
        .map(node -> '"' + node.name() + '"')
        .collect(Collectors.joining(", ", "ANY 1 (", ")"));
  }
}
