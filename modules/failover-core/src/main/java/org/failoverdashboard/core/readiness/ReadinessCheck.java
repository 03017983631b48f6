package org.failoverdashboard.core.readiness;

import static java.util.stream.Collectors.groupingBy;
import static java.util.stream.Collectors.joining;
import static java.util.stream.Collectors.toList;

import java.util.LinkedHashMap;
import java.util.List;
import java.util.Optional;
import java.util.function.BiFunction;
import java.util.function.Function;
import java.util.function.Predicate;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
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
public record ReadinessCheck(
    String id,
    Severity severity,
    String when,
    Function<ReadinessContext, Stream<Hit>> hits,
    String consequence,
    String remedy,
    @Nullable String statement) {

  static final String RELOAD_SQL = ";\nSELECT pg_reload_conf()";

  private static final Pattern PLACEHOLDER_PATTERN = Pattern.compile("\\{(node|name|value)}");

  /** Matches a statement that resolves operators, or functions with arguments. */
  private static final Pattern OVERLOADABLE_PATTERN =
      Pattern.compile("(?im)(^|; )(SELECT|DO|COPY) (?!\\w+\\(\\);)");

  /** Creates a check without a SQL statement. */
  ReadinessCheck(
      String id,
      Severity severity,
      String when,
      Function<ReadinessContext, Stream<Hit>> hits,
      String consequence,
      String remedy) {
    this(id, severity, when, hits, consequence, remedy, null);
  }

  /**
   * @param node the server it is about; empty for the whole cluster
   */
  record Hit(Optional<Node> node, String name, String value) {
    static Hit onServer(ServerInspection server, String name, String value) {
      return new Hit(Optional.of(server.node()), name, value);
    }

    static Hit clusterWide(String name, String value) {
      return new Hit(Optional.empty(), name, value);
    }

    private String formatMessage(String text) {
      return fillPlaceholders(text, name, value);
    }

    /** One pass, because a name that a database user chose may itself look like a placeholder. */
    private String fillPlaceholders(String text, String names, String values) {
      return PLACEHOLDER_PATTERN
          .matcher(text)
          .replaceAll(match ->
              Matcher.quoteReplacement(
                  switch (match.group(1)) {
                    case "name" -> names;
                    case "value" -> values;
                    default -> node.map(Node::name).orElse("the cluster");
                  }));
    }
  }

  /** One finding for each server, however much was found there. */
  Stream<Finding> findings(ReadinessContext context) {
    return hits
        .apply(context)
        .collect(groupingBy(Hit::node, LinkedHashMap::new, toList()))
        .values()
        .stream()
        .map(nodeHits -> createFinding(context, nodeHits));
  }

  private Finding createFinding(ReadinessContext context, List<Hit> nodeHits) {
    Hit firstHit = nodeHits.getFirst();
    String joinedNames = joinDistinct(nodeHits, Hit::name);
    String joinedValues = joinDistinct(nodeHits, Hit::value);
    return new Finding(
        id,
        severityOf(context, firstHit),
        firstHit.node().map(Node::name).orElse(null),
        firstHit.fillPlaceholders(consequence, joinedNames, joinedValues),
        firstHit.fillPlaceholders(
            remedy.replace("{address}", context.primaryAddress()), joinedNames, joinedValues),
        statement == null
            ? null
            : withSafeSearchPath(
                nodeHits.stream()
                    .map(hit -> hit.formatMessage(statement))
                    .distinct()
                    .collect(joining(";\n", "", ";"))),
        TargetOutages.affectedNodes(id, nodeHits, context));
  }

  /**
   * A superuser runs the statements, and a user's overload in another schema could match better.
   */
  private static String withSafeSearchPath(String statements) {
    return OVERLOADABLE_PATTERN.matcher(statements).find()
        ? "SET search_path = pg_catalog;\n" + statements
        : statements;
  }

  private static String joinDistinct(List<Hit> nodeHits, Function<Hit, String> extractor) {
    return nodeHits.stream().map(extractor).distinct().collect(joining(", "));
  }

  /** A failover does not need the primary, so a problem there blocks only a switchover. */
  private Severity severityOf(ReadinessContext context, Hit hit) {
    if (DataChecks.MONITOR_ONLY_IDS.contains(id) && context.ownership().isMonitorOnly()) {
      return Severity.WORTH_KNOWING;
    }
    boolean onPrimary =
        hit.node().filter(node -> node.id().equals(context.cluster().primary())).isPresent();
    return onPrimary && severity == Severity.FORBIDS_BOTH ? Severity.FORBIDS_SWITCHOVER : severity;
  }

  static Function<ReadinessContext, Stream<Hit>> hitsOnPrimary(Kind kind) {
    return context -> context.primary().stream().flatMap(server -> hitsOn(server, kind));
  }

  static Function<ReadinessContext, Stream<Hit>> hitsOnAllServers(Kind kind) {
    return context -> context.respondingServers().flatMap(server -> hitsOn(server, kind));
  }

  static Function<ReadinessContext, Stream<Hit>> hitsOnStandbys(Predicate<ServerInspection> test) {
    return context -> context.standbys().filter(test).map(standby -> Hit.onServer(standby, "", ""));
  }

  static Function<ReadinessContext, Stream<Hit>> checkPrimary(
      BiFunction<ReadinessContext, ServerInspection, Stream<Hit>> check) {
    return context -> context.primary().stream().flatMap(primary -> check.apply(context, primary));
  }

  static Function<ReadinessContext, Stream<Hit>> checkEachStandby(
      BiFunction<ReadinessContext, ServerInspection, Stream<Hit>> check) {
    return context -> context.standbys().flatMap(standby -> check.apply(context, standby));
  }

  static Function<ReadinessContext, Stream<Hit>> clusterWideIf(Predicate<ReadinessContext> test) {
    return context -> test.test(context) ? Stream.of(Hit.clusterWide("", "")) : Stream.empty();
  }

  static Stream<Hit> hitsOn(ServerInspection server, Kind kind) {
    return server.all(kind).map(fact -> Hit.onServer(server, fact.name(), fact.value()));
  }
}
