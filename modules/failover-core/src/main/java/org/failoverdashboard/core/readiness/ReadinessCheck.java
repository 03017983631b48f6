package org.failoverdashboard.core.readiness;

import static java.util.stream.Collectors.groupingBy;
import static java.util.stream.Collectors.joining;
import static java.util.stream.Collectors.toList;
import static java.util.stream.Collectors.toSet;

import java.time.Duration;
import java.util.Arrays;
import java.util.EnumSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.function.BiFunction;
import java.util.function.Function;
import java.util.function.Predicate;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.failoverdashboard.core.api.Condition;
import org.failoverdashboard.core.api.Finding;
import org.failoverdashboard.core.api.Finding.Severity;
import org.failoverdashboard.core.api.FindingAlert;
import org.failoverdashboard.core.api.FindingAlert.Evidence;
import org.failoverdashboard.regions.api.inventory.Node;
import org.jspecify.annotations.Nullable;

/**
 * The one definition of a {@link Condition}. In its texts, {@code {node}} is the server, and {@code
 * {name}} and {@code {value}} are what was found. In a remedy, {@code {address}} identifies the
 * cluster for {@code failover setup}, and {@code {cluster}} for other commands. Only the
 * initializers of this package change a definition.
 */
public final class ReadinessCheck implements Condition {
  static final String RELOAD_SQL = ";\nSELECT pg_reload_conf()";

  private static final Pattern PLACEHOLDER_PATTERN = Pattern.compile("\\{(node|name|value)}");

  /** Matches a statement that resolves operators, or functions with arguments. */
  private static final Pattern OVERLOADABLE_PATTERN =
      Pattern.compile("(?im)(^|; )(SELECT|DO|COPY) (?!\\w+\\(\\);)");

  private final String id;
  private final Severity severity;
  private Predicate<ReadinessContext> precondition = _ -> true;
  private Function<ReadinessContext, Stream<Hit>> detection =
      _ -> Stream.of(Hit.clusterWide("", ""));
  private Set<Input> inputs = Set.of();
  private Set<Input> hiddenInputs = Set.of();
  private final Set<Trait> traits = EnumSet.noneOf(Trait.class);
  private BiFunction<ReadinessContext, Hit, Stream<String>> outages = (_, _) -> Stream.empty();
  private String when = "";
  private String consequence = "";
  private String remedy = "";
  private @Nullable String statement;
  private @Nullable Attention attention;
  private @Nullable Fix fix;
  private @Nullable Risk risk;
  private @Nullable FindingAlert alert;

  private ReadinessCheck(String id, Severity severity) {
    this.id = id;
    this.severity = severity;
  }

  static ReadinessCheck check(String id, Severity severity) {
    return new ReadinessCheck(id, severity);
  }

  /** Without a further detection, this alone gives a finding for the whole cluster. */
  ReadinessCheck given(Predicate<ReadinessContext> test) {
    precondition = test;
    return this;
  }

  ReadinessCheck detect(Function<ReadinessContext, Stream<Hit>> hits) {
    detection = hits;
    return this;
  }

  /** Each text is both the name and the value of a cluster-wide finding. */
  ReadinessCheck inCluster(Function<ReadinessContext, Stream<String>> texts) {
    return detect(context -> texts.apply(context).map(it -> Hit.clusterWide(it, it)));
  }

  ReadinessCheck onPrimary(BiFunction<ReadinessContext, ServerInspection, Stream<Hit>> hits) {
    return detect(context -> context.primary().stream().flatMap(it -> hits.apply(context, it)));
  }

  ReadinessCheck onStandbys(BiFunction<ReadinessContext, ServerInspection, Stream<Hit>> hits) {
    return detect(context -> context.standbys().flatMap(it -> hits.apply(context, it)));
  }

  ReadinessCheck onServers(Function<ServerInspection, Stream<Hit>> hits) {
    return detect(context -> context.respondingServers().flatMap(hits));
  }

  /**
   * @param consequence starts with the node name if the check blocks a standby
   */
  ReadinessCheck texts(String when, String consequence, String remedy) {
    this.when = when;
    this.consequence = consequence;
    this.remedy = remedy;
    return this;
  }

  /** Sets the SQL to run on the finding's server. */
  ReadinessCheck sql(String sql) {
    statement = sql;
    return this;
  }

  ReadinessCheck needs(Input... needed) {
    inputs = Set.of(needed);
    return this;
  }

  /** Declares that other checks cannot read this input while the condition holds. */
  ReadinessCheck hides(Input input) {
    hiddenInputs = Set.of(input);
    return this;
  }

  ReadinessCheck traits(Trait... all) {
    traits.addAll(List.of(all));
    return this;
  }

  /** Names the nodes whose promotion ends in an outage, even while the primary's host runs. */
  ReadinessCheck outageAfterPromoting(BiFunction<ReadinessContext, Hit, Stream<String>> nodes) {
    outages = nodes;
    return this;
  }

  ReadinessCheck urgent(String heading) {
    attention = new Attention(heading, true);
    return this;
  }

  ReadinessCheck important(String heading) {
    attention = new Attention(heading, false);
    return this;
  }

  ReadinessCheck fixedBy(Fix action) {
    fix = action;
    return this;
  }

  ReadinessCheck overridable(String subject, String acceptance, String description) {
    risk = new Risk(subject, acceptance, description);
    return this;
  }

  /** Adds a warning with the same ID. */
  ReadinessCheck warning(Duration delay, Evidence evidence, String outcome) {
    return opens(new FindingAlert(id, false, delay, evidence, outcome));
  }

  /** Adds a critical alert with the same ID. */
  ReadinessCheck critical(Duration delay, Evidence evidence, String outcome) {
    return opens(new FindingAlert(id, true, delay, evidence, outcome));
  }

  ReadinessCheck opensAlertOf(ReadinessCheck other) {
    return opens(Objects.requireNonNull(other.alert));
  }

  /** Adds an alert that several conditions can share. */
  ReadinessCheck opens(FindingAlert shared) {
    alert = shared;
    return this;
  }

  @Override
  public String id() {
    return id;
  }

  @Override
  public Severity severity() {
    return severity;
  }

  @Override
  public String when() {
    return when;
  }

  @Override
  public String remedy() {
    return remedy;
  }

  @Nullable String statement() {
    return statement;
  }

  @Override
  public Set<Input> inputs() {
    return inputs;
  }

  @Override
  public boolean has(Trait trait) {
    return traits.contains(trait);
  }

  @Override
  public @Nullable Attention attention() {
    return attention;
  }

  @Override
  public @Nullable Fix fix() {
    return fix;
  }

  @Override
  public @Nullable Risk risk() {
    return risk;
  }

  @Override
  public @Nullable FindingAlert alert() {
    return alert;
  }

  @Override
  public String toString() {
    return id;
  }

  /**
   * @param node the server it is about; empty for the whole cluster
   * @param dependent the name of the dependent it is about, if any
   * @param hiddenInput what it shows to be unreadable, if anything
   */
  record Hit(
      Optional<Node> node,
      String name,
      String value,
      @Nullable String dependent,
      @Nullable Input hiddenInput) {
    Hit(Optional<Node> node, String name, String value) {
      this(node, name, value, null, null);
    }

    static Hit onServer(ServerInspection server, String name, String value) {
      return new Hit(Optional.of(server.node()), name, value);
    }

    static Hit clusterWide(String name, String value) {
      return new Hit(Optional.empty(), name, value);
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

  Stream<Hit> hits(ReadinessContext context) {
    return precondition.test(context) ? detection.apply(context) : Stream.empty();
  }

  /** One finding for each server or dependent, however much was found there. */
  Stream<Finding> findings(ReadinessContext context) {
    return hits(context)
        .collect(
            groupingBy(
                it -> Arrays.asList(it.node(), it.dependent()), LinkedHashMap::new, toList()))
        .values()
        .stream()
        .map(hits -> createFinding(context, hits));
  }

  private Finding createFinding(ReadinessContext context, List<Hit> hits) {
    Hit first = hits.getFirst();
    String names = joinDistinct(hits, Hit::name);
    String values = joinDistinct(hits, Hit::value);
    String sql = statement;
    return new Finding(
        this,
        severityOf(context, first),
        first.node().map(Node::name).orElse(null),
        first.dependent(),
        first.fillPlaceholders(consequence, names, values),
        first.fillPlaceholders(
            remedy
                .replace("{address}", context.primaryAddress())
                .replace("{cluster}", context.cluster().name()),
            names,
            values),
        sql == null
            ? null
            : withSafeSearchPath(
                hits.stream()
                    .map(hit -> hit.fillPlaceholders(sql, hit.name(), hit.value()))
                    .distinct()
                    .collect(joining(";\n", "", ";"))),
        hits.stream().flatMap(hit -> outages.apply(context, hit)).distinct().toList(),
        Stream.concat(
                hiddenInputs.stream(),
                hits.stream().flatMap(it -> Stream.ofNullable(it.hiddenInput())))
            .collect(toSet()));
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
    if (has(Trait.ADVICE_WHEN_MONITORED) && context.ownership().isMonitorOnly()) {
      return Severity.WORTH_KNOWING;
    }
    boolean onPrimary =
        hit.node().filter(node -> node.id().equals(context.cluster().primary())).isPresent();
    return onPrimary && severity == Severity.FORBIDS_BOTH ? Severity.FORBIDS_SWITCHOVER : severity;
  }

  static Stream<String> namedNode(ReadinessContext context, Hit hit) {
    return Stream.of(hit.name());
  }

  static Stream<String> anyStandby(ReadinessContext context, Hit hit) {
    return context.standbys().map(standby -> standby.node().name());
  }
}
