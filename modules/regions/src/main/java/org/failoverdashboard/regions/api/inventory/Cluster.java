package org.failoverdashboard.regions.api.inventory;

import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.failoverdashboard.regions.api.policy.Policy;
import org.jspecify.annotations.Nullable;

/**
 * One replication group: its nodes, its policy, and who is its primary in which term.
 *
 * @param name unique; used in addresses
 * @param term how many failovers and switchovers it has had; only grows
 * @param primary the published primary of that term; null until one is known
 * @param paused true while an operator has stopped every automatic action on this cluster
 * @param pausedBy who paused it and why; null while it is not paused, and where nobody said
 * @param tags short words to filter by, each once, sorted
 * @param version for optimistic locking of the inventory; a new term does not change it
 */
public record Cluster(
    ClusterId id,
    String name,
    Policy policy,
    List<Node> nodes,
    long term,
    @Nullable NodeId primary,
    boolean paused,
    @Nullable HandsOff pausedBy,
    List<String> tags,
    long version) {

  /** A tag {@code tier-1}, {@code tier-2}, ...: the lower the number, the more important. */
  private static final Pattern TIER = Pattern.compile("tier-(\\d{1,4})");

  /** Where not all can have their turn at once, the first ones are these. */
  public static final Comparator<Cluster> BY_IMPORTANCE =
      Comparator.comparingInt(Cluster::tier).thenComparing(Cluster::name);

  public Cluster {
    nodes = List.copyOf(nodes);
    tags = List.copyOf(tags);
  }

  /** Of a cluster without tags, of which nobody said a word on pausing. */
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

  /** This cluster in another term. */
  public Cluster in(long other, @Nullable NodeId leader) {
    return new Cluster(id, name, policy, nodes, other, leader, paused, pausedBy, tags, version);
  }

  public Cluster with(Policy other) {
    return new Cluster(id, name, other, nodes, term, primary, paused, pausedBy, tags, version);
  }

  public Cluster with(List<Node> others) {
    return new Cluster(id, name, policy, others, term, primary, paused, pausedBy, tags, version);
  }

  /** This cluster with these nodes in maintenance, too. */
  public Cluster maintaining(Set<NodeId> more) {
    return with(
        nodes.stream()
            .map(node -> more.contains(node.id()) ? node.maintained(true) : node)
            .toList());
  }

  /** This cluster while exactly these regions are closed: nothing there may be promoted. */
  public Cluster closing(Set<String> regions) {
    if (nodes.stream().noneMatch(node -> changes(node, regions))) {
      return this;
    }
    return with(
        nodes.stream()
            .map(node ->
                changes(node, regions)
                    ? node.with(
                        regions.contains(node.region()) ? Promotion.CLOSED : Promotion.ALLOWED)
                    : node)
            .toList());
  }

  private static boolean changes(Node node, Set<String> closed) {
    return node.promotion()
        == (closed.contains(node.region()) ? Promotion.ALLOWED : Promotion.CLOSED);
  }

  /** Nodes in regions that the policy prefers to the primary's, the most preferred first. */
  public List<Node> nearerHome() {
    int here = Optional.ofNullable(primary).flatMap(this::node).map(this::place).orElse(0);
    return nodes.stream()
        .filter(node -> place(node) < here)
        .filter(node -> node.promotion() == Promotion.ALLOWED && !node.maintenance())
        .sorted(Comparator.comparingInt(this::place))
        .toList();
  }

  private int place(Node node) {
    int place = policy.regionOrder().indexOf(node.region());
    return place < 0 ? Integer.MAX_VALUE : place;
  }

  /** By its tags; whoever has none of them comes last. */
  private int tier() {
    return tags.stream()
        .map(TIER::matcher)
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
}
