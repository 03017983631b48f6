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
import org.failoverdashboard.core.readiness.ServerInspection.Kind;
import org.failoverdashboard.regions.api.inventory.Node;
import org.jspecify.annotations.Nullable;

/**
 * One readiness check: a condition and the finding it produces. In its texts, {@code {node}} is the
 * server, and {@code {name}} and {@code {value}} are what was found. In a remedy, {@code {address}}
 * identifies the cluster for {@code failover setup}.
 *
 * @param id stable; used in findings, events and metrics
 * @param when the condition, for the manual
 * @param hits evaluates the condition
 * @param consequence the impact; starts with the node name if the check blocks a standby
 * @param remedy what to do
 * @param statement SQL to run on that server; null if there is none
 */
record ReadinessCheck(
    String id,
    Severity severity,
    String when,
    Function<ReadinessContext, Stream<Hit>> hits,
    String consequence,
    String remedy,
    @Nullable String statement) {

  static final String RELOAD = ";\nSELECT pg_reload_conf()";

  /**
   * @param node the server it is about; empty for the whole cluster
   */
  record Hit(Optional<Node> node, String name, String value) {
    static Hit on(ServerInspection server, String name, String value) {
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
  Stream<Finding> findings(ReadinessContext facts) {
    return hits
        .apply(facts)
        .collect(groupingBy(Hit::node, LinkedHashMap::new, toList()))
        .values()
        .stream()
        .map(found -> finding(facts, found));
  }

  private Finding finding(ReadinessContext facts, List<Hit> found) {
    Hit first = found.getFirst();
    String names = all(found, Hit::name);
    String values = all(found, Hit::value);
    return new Finding(
        id,
        severityOf(facts, first),
        first.node().map(Node::name).orElse(null),
        first.fill(consequence, names, values),
        first.fill(remedy.replace("{address}", facts.address()), names, values),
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

  /** A failover does not need the primary, so a problem there blocks only a switchover. */
  private Severity severityOf(ReadinessContext facts, Hit hit) {
    boolean ofPrimary =
        hit.node().filter(node -> node.id().equals(facts.cluster().primary())).isPresent();
    return ofPrimary && severity == Severity.FORBIDS_BOTH ? Severity.FORBIDS_SWITCHOVER : severity;
  }

  static Function<ReadinessContext, Stream<Hit>> ofPrimary(Kind kind) {
    return facts -> facts.primary().stream().flatMap(server -> hitsOn(server, kind));
  }

  static Function<ReadinessContext, Stream<Hit>> ofAll(Kind kind) {
    return facts -> facts.answered().flatMap(server -> hitsOn(server, kind));
  }

  static Stream<Hit> hitsOn(ServerInspection server, Kind kind) {
    return server.all(kind).map(fact -> Hit.on(server, fact.name(), fact.value()));
  }
}
