package org.failoverdashboard.regions.api.inventory;

import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.function.Function;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.failoverdashboard.regions.api.policy.OtherDomains;
import org.failoverdashboard.regions.api.policy.Policy;
import org.failoverdashboard.regions.api.policy.SynchronousGoal;
import org.jspecify.annotations.Nullable;

/**
 * A PostgreSQL replication group with its nodes, policy, primary and term.
 *
 * @param name unique; used in URLs
 * @param term increases with every failover and switchover
 * @param primary the published primary of the term; null until one is known
 * @param paused whether all automatic actions are paused
 * @param pausedBy who paused it and why; null if not paused or not recorded
 * @param tags distinct, sorted labels for filtering
 * @param version for optimistic locking; a new term does not change it
 * @param quorum null if its synchronous standbys were never managed
 */
public record Cluster(
    ClusterId id,
    String name,
    Policy policy,
    List<Node> nodes,
    long term,
    @Nullable NodeId primary,
    boolean paused,
    @Nullable Suspension pausedBy,
    List<String> tags,
    long version,
    @Nullable SynchronousQuorum quorum) {

  /** A tag {@code tier-1}, {@code tier-2}, ...: the lower the number, the more important. */
  private static final Pattern TIER_PATTERN = Pattern.compile("tier-(\\d{1,4})");

  /** Sorts the most important clusters first. */
  public static final Comparator<Cluster> BY_IMPORTANCE =
      Comparator.comparingInt(Cluster::tier).thenComparing(Cluster::name);

  public Cluster {
    nodes = List.copyOf(nodes);
    tags = List.copyOf(tags);
  }

  /** Creates a cluster without a recorded quorum. */
  public Cluster(
      ClusterId id,
      String name,
      Policy policy,
      List<Node> nodes,
      long term,
      @Nullable NodeId primary,
      boolean paused,
      @Nullable Suspension pausedBy,
      List<String> tags,
      long version) {
    this(id, name, policy, nodes, term, primary, paused, pausedBy, tags, version, null);
  }

  /** Creates a cluster without tags or pause details. */
  public Cluster(
      ClusterId id,
      String name,
      Policy policy,
      List<Node> nodes,
      long term,
      @Nullable NodeId primary,
      boolean paused,
      long version) {
    this(id, name, policy, nodes, term, primary, paused, null, List.of(), version);
  }

  /** Returns a copy with another term and primary. */
  public Cluster withTerm(long other, @Nullable NodeId leader) {
    return new Cluster(
        id, name, policy, nodes, other, leader, paused, pausedBy, tags, version, quorum);
  }

  public Cluster resumed() {
    return new Cluster(id, name, policy, nodes, term, primary, false, null, tags, version, quorum);
  }

  public Cluster with(Policy other) {
    return new Cluster(
        id, name, other, nodes, term, primary, paused, pausedBy, tags, version, quorum);
  }

  public Cluster with(List<Node> newNodes) {
    return new Cluster(
        id, name, policy, newNodes, term, primary, paused, pausedBy, tags, version, quorum);
  }

  /** Returns a copy with these additional nodes in maintenance. */
  public Cluster withNodesInMaintenance(Set<NodeId> nodeIds) {
    return with(
        nodes.stream()
            .map(node -> nodeIds.contains(node.id()) ? node.withMaintenance(true) : node)
            .toList());
  }

  /** Returns a copy in which exactly these regions are closed to promotion. */
  public Cluster withClosedRegions(Set<String> regions) {
    Function<Node, Promotion> promotion =
        node -> node.promotion().inRegion(regions.contains(node.region()));
    return nodes.stream().allMatch(node -> promotion.apply(node) == node.promotion())
        ? this
        : with(nodes.stream().map(node -> node.with(promotion.apply(node))).toList());
  }

  /** Whether the node replaces the published primary only as the named target of a request. */
  public boolean needsApproval(Node node) {
    return needsApproval(node, primary);
  }

  /** Whether the node replaces that primary only as the named target of a request. */
  public boolean needsApproval(Node node, @Nullable NodeId replaced) {
    return node.promotion().isManual()
        || (node.promotion() != Promotion.NEVER
            && policy.otherDomains() == OtherDomains.MANUAL
            && Optional.ofNullable(replaced)
                .flatMap(this::node)
                .filter(it -> !it.failureDomain().equals(node.failureDomain()))
                .isPresent());
  }

  /** Whether a promotion needs approval anywhere, or commits depend on another failure domain. */
  public boolean distinguishesSites() {
    return policy.otherDomains() == OtherDomains.MANUAL
        || policy.synchronousGoal() == SynchronousGoal.DOMAIN
        || policy.enforcesLossLimit()
        || nodes.stream().anyMatch(node -> node.promotion().isManual());
  }

  /** Nodes in regions that the policy prefers to the primary's, the most preferred first. */
  public List<Node> failbackCandidates() {
    int primaryRank =
        Optional.ofNullable(primary).flatMap(this::node).map(this::regionRank).orElse(0);
    return nodes.stream()
        .filter(node -> regionRank(node) < primaryRank)
        .filter(node -> node.promotion().mayBecomePrimary() && !node.maintenance())
        .sorted(Comparator.comparingInt(this::regionRank))
        .toList();
  }

  private int regionRank(Node node) {
    int index = policy.regionOrder().indexOf(node.region());
    return index < 0 ? Integer.MAX_VALUE : index;
  }

  /** Returns the tier from the tags. Clusters without one sort last. */
  private int tier() {
    return tags.stream()
        .map(TIER_PATTERN::matcher)
        .filter(Matcher::matches)
        .mapToInt(tag -> Integer.parseInt(tag.group(1)))
        .min()
        .orElse(Integer.MAX_VALUE);
  }

  public Optional<Node> node(NodeId id) {
    return nodes.stream().filter(node -> node.id().equals(id)).findFirst();
  }

  public Optional<Node> node(String nodeName) {
    return nodes.stream().filter(node -> node.name().equals(nodeName)).findFirst();
  }

  /** Whether the node holds a point-in-time restore that is not accepted yet. */
  public boolean holdsRestore(NodeId id) {
    return node(id).filter(it -> it.isHeldBy(Suspension.RESTORE_ACTOR)).isPresent();
  }

  /** Returns the revision of the recorded quorum; 0 if there is none. */
  public long quorumRevision() {
    return quorum == null ? 0 : quorum.revision();
  }

  /** Returns a copy with that quorum, unless this cluster has a later one. */
  public Cluster withLatest(@Nullable SynchronousQuorum other) {
    return other == null || other.revision() <= quorumRevision()
        ? this
        : new Cluster(
            id, name, policy, nodes, term, primary, paused, pausedBy, tags, version, other);
  }

  /** Returns the nodes that could replace the given one as the primary. */
  public List<Node> promotableExcept(Node node) {
    return nodes.stream()
        .filter(it -> !it.id().equals(node.id()) && it.promotion() != Promotion.NEVER)
        .toList();
  }

  /**
   * Returns the names of the standbys that meet the synchronous goal while that node is the
   * primary.
   */
  public List<String> eligibleStandbys(Node node) {
    return policy.synchronousGoal().eligible(node, promotableExcept(node));
  }
}
