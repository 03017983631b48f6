package org.failoverdashboard.bench.campaign;

import java.util.ArrayList;
import java.util.EnumSet;
import java.util.List;
import java.util.Set;
import java.util.SplittableRandom;
import java.util.random.RandomGenerator;

/**
 * The cluster and the workload that a seed stands for.
 *
 * @param regions the region of each node; the first node starts as the primary
 */
record Shape(
    long seed,
    int version,
    List<Integer> regions,
    Durability durability,
    Set<Trait> traits,
    Manual manual) {
  static final int HOME = 1;
  static final int SECOND_SITE = 2;

  /** Separates the random numbers of two sites from those of the other layout. */
  static final long SITES_STREAM = 0x7369746573L;

  /** The setting that makes a failover wait for approval. */
  enum Manual {
    NONE,
    /** {@code other_domains: manual}. */
    OTHER_DOMAINS,
    /** {@code promotion: manual} on each node of the second site. */
    PROMOTION
  }

  enum Durability {
    REGION("--durability region --on-no-standby block"),
    NODE("--durability node --on-no-standby block"),
    NODE_OR_CONTINUE("--durability node --on-no-standby continue"),
    ASYNC("--durability async"),
    DOMAIN("--durability domain --on-no-standby block");

    final String setupOptions;

    Durability(String setupOptions) {
      this.setupOptions = setupOptions;
    }
  }

  enum Trait {
    SLOTS(50),
    ARCHIVE(50),
    FILLED_SEGMENTS(60),
    BURSTS(50),
    SLOW_REPLAY(30),
    STANDBY_QUERIES(30),
    FEW_FREE_CONNECTIONS(25);

    private final int percent;

    Trait(int percent) {
      this.percent = percent;
    }
  }

  static Shape of(long seed) {
    RandomGenerator random = new SplittableRandom(seed);
    int version = pick(random, List.of(15, 18));
    int firstRegion = random.nextInt(3);
    List<Integer> offsets =
        pick(
            random,
            List.of(
                List.of(0, 1),
                List.of(0, 1, 2),
                List.of(0, 1, 2),
                List.of(0, 0, 1),
                List.of(0, 0, 1, 2),
                List.of(0, 0, 1, 1, 2)));
    Durability durability =
        pick(
            random,
            List.of(
                Durability.REGION,
                Durability.REGION,
                Durability.NODE,
                Durability.NODE_OR_CONTINUE,
                Durability.ASYNC));
    Set<Trait> traits = EnumSet.allOf(Trait.class);
    traits.removeIf(trait -> random.nextInt(100) >= trait.percent);
    return new Shape(
        seed,
        version,
        offsets.stream().map(offset -> (firstRegion + offset) % 3 + 1).toList(),
        durability,
        traits,
        Manual.NONE);
  }

  /** Two nodes at home, and one or two in the second site. */
  static Shape ofTwoSites(long seed) {
    Shape base = of(seed);
    RandomGenerator random = new SplittableRandom(seed ^ SITES_STREAM);
    return new Shape(
        seed,
        base.version(),
        List.of(HOME, HOME, SECOND_SITE, SECOND_SITE).subList(0, 3 + random.nextInt(2)),
        pick(
            random,
            List.of(
                Durability.NODE, Durability.NODE_OR_CONTINUE, Durability.DOMAIN, Durability.ASYNC)),
        base.traits(),
        pick(random, List.of(Manual.OTHER_DOMAINS, Manual.OTHER_DOMAINS, Manual.PROMOTION)));
  }

  static <T> T pick(RandomGenerator random, List<T> values) {
    return values.get(random.nextInt(values.size()));
  }

  String cluster() {
    return "s" + seed;
  }

  boolean hasTwoSites() {
    return manual != Manual.NONE;
  }

  /** Whether the node may replace that primary only as the target of a request. */
  boolean needsApproval(String node, String primary) {
    return switch (manual) {
      case NONE -> false;
      case OTHER_DOMAINS -> regionOf(node) != regionOf(primary);
      case PROMOTION -> regionOf(node) == SECOND_SITE;
    };
  }

  /** A node's name ends with its number, from 1. */
  private int regionOf(String node) {
    return regions.get(Integer.parseInt(node.substring(node.lastIndexOf('n') + 1)) - 1);
  }

  boolean has(Trait trait) {
    return traits.contains(trait);
  }

  /** All other settings keep Debian's defaults. */
  List<String> serverSettings() {
    List<String> settings =
        new ArrayList<>(
            List.of("wal_log_hints = on", "log_replication_commands = on", "log_timezone = UTC"));
    if (has(Trait.ARCHIVE)) {
      settings.addAll(
          List.of(
              "archive_mode = on",
              "archive_command = 'f=../../archive/%f; if [ -e $f ]; then cmp %p $f; else cp %p $f.$$ && mv $f.$$ $f; fi'",
              "restore_command = 'cp ../../archive/%f %p 2>/dev/null'"));
    }
    return settings;
  }

  @Override
  public String toString() {
    return "PostgreSQL %d, nodes in regions %s, durability %s, %s"
            .formatted(version, regions, durability, traits)
        + (hasTwoSites() ? ", manual by " + manual : "");
  }
}
