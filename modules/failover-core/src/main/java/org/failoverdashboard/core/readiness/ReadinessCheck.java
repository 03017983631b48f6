package org.failoverdashboard.core.readiness;

import static java.util.stream.Collectors.groupingBy;
import static java.util.stream.Collectors.joining;
import static java.util.stream.Collectors.toList;

import java.util.LinkedHashMap;
import java.util.List;
import java.util.Optional;
import java.util.function.Function;
import java.util.stream.Stream;
import org.failoverdashboard.core.api.Finding;
import org.failoverdashboard.core.api.Finding.Severity;
import org.failoverdashboard.core.readiness.Inspection.Kind;
import org.failoverdashboard.regions.api.inventory.Node;
import org.jspecify.annotations.Nullable;

/**
 * One row of the table of checks. In its sentences and its statement {@code {node}} stands for the
 * server, {@code {name}} and {@code {value}} for what was found there.
 *
 * @param id stable; findings, events and metrics carry it
 * @param when the condition in words
 * @param hits what the condition finds
 * @param consequence what would happen
 * @param remedy what to do
 * @param statement run on the server it is about; null when none does it
 */
record ReadinessCheck(
    String id,
    Severity severity,
    String when,
    Function<ClusterFacts, Stream<Hit>> hits,
    String consequence,
    String remedy,
    @Nullable String statement) {

  static final String RELOAD = ";\nSELECT pg_reload_conf()";

  /**
   * A standby that starts, or replays on, with less than its primary had could not hold what the
   * primary's transactions hold (PostgreSQL manual, 26.4.3 "Administrator's Overview").
   */
  static final List<String> LIMITS =
      List.of(
          "max_connections",
          "max_worker_processes",
          "max_wal_senders",
          "max_prepared_transactions",
          "max_locks_per_transaction");

  /**
   * @param node the server it is about; empty for the whole cluster
   */
  record Hit(Optional<Node> node, String name, String value) {
    static Hit on(Inspection server, String name, String value) {
      return new Hit(Optional.of(server.node()), name, value);
    }

    static Hit everywhere(String name, String value) {
      return new Hit(Optional.empty(), name, value);
    }

    private String in(String text) {
      return fill(text, name, value);
    }

    private String fill(String text, String names, String values) {
      return text.replace("{node}", node.map(Node::name).orElse("the cluster"))
          .replace("{name}", names)
          .replace("{value}", values);
    }
  }

  /** One finding for each server, however much was found there. */
  Stream<Finding> findings(ClusterFacts facts) {
    return hits
        .apply(facts)
        .collect(groupingBy(Hit::node, LinkedHashMap::new, toList()))
        .values()
        .stream()
        .map(found -> finding(facts, found));
  }

  private Finding finding(ClusterFacts facts, List<Hit> found) {
    Hit first = found.getFirst();
    String names = all(found, Hit::name);
    String values = all(found, Hit::value);
    return new Finding(
        id,
        severityOf(facts, first),
        first.node().map(Node::name).orElse(null),
        first.fill(consequence, names, values),
        first.fill(remedy, names, values),
        statement == null
            ? null
            : found.stream()
                .map(hit -> hit.in(statement))
                .distinct()
                .collect(joining(";\n", "", ";")));
  }

  private static String all(List<Hit> found, Function<Hit, String> part) {
    return found.stream().map(part).distinct().collect(joining(", "));
  }

  /** A primary that is dead is not asked: what is wrong with it hinders a switchover only. */
  private Severity severityOf(ClusterFacts facts, Hit hit) {
    boolean ofPrimary =
        hit.node().filter(node -> node.id().equals(facts.cluster().primary())).isPresent();
    return ofPrimary && severity == Severity.FORBIDS_BOTH ? Severity.FORBIDS_SWITCHOVER : severity;
  }

  static Function<ClusterFacts, Stream<Hit>> ofPrimary(Kind kind) {
    return facts -> facts.primary().stream().flatMap(server -> hitsOn(server, kind));
  }

  static Function<ClusterFacts, Stream<Hit>> ofAll(Kind kind) {
    return facts -> facts.answered().flatMap(server -> hitsOn(server, kind));
  }

  static Stream<Hit> hitsOn(Inspection server, Kind kind) {
    return server.all(kind).map(fact -> Hit.on(server, fact.name(), fact.value()));
  }
}
