package org.failoverdashboard.faults;

import java.net.URLEncoder;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.EnumSet;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Set;
import java.util.SplittableRandom;
import java.util.function.Function;
import java.util.random.RandomGenerator;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.failoverdashboard.common.network.HostPort;
import org.failoverdashboard.regions.api.policy.Policy;

/**
 * A cluster configuration and fault sequence generated from a seed. Each part has its own random
 * source, so changing one leaves the others stable.
 *
 * @param version the PostgreSQL version
 * @param nodes the first is the primary
 * @param synchronous which nodes set {@code synchronous_standby_names}
 * @param needed the number of standbys that must confirm a commit
 * @param superuser false to use the roles of docs/roles.sql
 * @param statements setup SQL
 * @param greeting SQL that starts each client session
 */
record RandomCluster(
    long seed,
    int version,
    List<DrawnNode> nodes,
    Map<String, String> settings,
    Synchronous synchronous,
    String synchronousNames,
    int needed,
    Conninfo conninfo,
    boolean slots,
    boolean superuser,
    List<String> statements,
    String greeting,
    Set<Habit> habits,
    Policy policy,
    List<RandomFault> faults) {

  static final String NAME = "orders";

  /**
   * One server.
   *
   * @param applicationName as which it streams; empty where it does not say one
   * @param upstream the number of the node from which it streams; its own where it is the primary
   */
  record DrawnNode(String name, String region, String applicationName, int upstream) {}

  enum Synchronous {
    NOWHERE,
    ON_THE_PRIMARY,
    EVERYWHERE
  }

  /** The forms of {@code primary_conninfo}: libpq's manual, "Connection Strings". */
  enum Conninfo {
    KEYWORDS,
    /** As pg_basebackup writes it: every value quoted, and much that is the default anyway. */
    QUOTED,
    URI,
    /** All nodes, of which the one that takes writes is meant. */
    HOSTS,
    PASSFILE;

    /**
     * @param addresses where the nodes are reached
     * @param passfile holds the password
     */
    String format(HostPort upstream, List<HostPort> addresses, String name, Path passfile) {
      String start = "user=replicator password=secret host=" + upstream.host();
      String end = name.isEmpty() ? "" : " application_name='" + name + "'";
      return switch (this) {
        case KEYWORDS -> start + " port=" + upstream.port() + end;
        case QUOTED ->
            "user='replicator' password='secret' channel_binding='prefer' host='%s' port='%d'"
                    .formatted(upstream.host(), upstream.port())
                + " sslmode='prefer' sslcompression='0' gssencmode='disable' krbsrvname='postgres'"
                + " target_session_attrs='any'"
                + end;
        case URI ->
            "postgresql://replicator:secret@%s/postgres?connect_timeout=5".formatted(upstream)
                + (name.isEmpty() ? "" : "&application_name=" + urlEncode(name));
        case HOSTS ->
            "user=replicator password=secret host=%s port=%s target_session_attrs=read-write"
                    .formatted(
                        joinWithCommas(addresses, HostPort::host),
                        joinWithCommas(addresses, HostPort::port))
                + end;
        case PASSFILE ->
            "host=%s port=%d user=replicator passfile=%s"
                    .formatted(upstream.host(), upstream.port(), passfile)
                + end;
      };
    }

    private static String joinWithCommas(
        List<HostPort> addresses, Function<HostPort, Object> extractor) {
      return addresses.stream()
          .map(extractor)
          .map(String::valueOf)
          .collect(Collectors.joining(","));
    }

    private static String urlEncode(String name) {
      return URLEncoder.encode(name, StandardCharsets.UTF_8).replace("+", "%20");
    }
  }

  /** What goes on in the cluster beside its clients. */
  enum Habit {
    ARCHIVED("WAL is archived by cp and restored by cp"),
    SLOWLY_ARCHIVED("every file of the archive takes two seconds, there and back"),
    ARCHIVE_BROKEN("archive_command fails"),
    PREPARED_TRANSACTION("a prepared transaction is left open"),
    REPORT("a long report runs on the first standby and holds its replay up"),
    DELAYED("the last standby replays an hour later"),
    PAUSED("an operator has paused the replay of the first standby"),
    ADMIN_SESSION("a superuser's session stays open on the primary"),
    SUBSCRIBED("it subscribes to another cluster");

    private final String description;

    Habit(String description) {
      this.description = description;
    }
  }

  /** Role and database settings that users commonly have. The writer owns the database app. */
  private static final List<String> ROLE_SETTINGS =
      List.of(
          "alter role writer set default_transaction_read_only = off",
          "alter database app set default_transaction_read_only = off",
          "alter role failover set default_transaction_read_only = on",
          "alter role failover set statement_timeout = '2s'",
          "alter role failover set search_path = ''",
          "alter role writer set synchronous_commit = local",
          "alter database app set synchronous_commit = off",
          "alter role writer set statement_timeout = '10s'",
          "alter database postgres set timezone = 'Asia/Tokyo'",
          "alter role writer set idle_session_timeout = '5min'",
          "alter database app connection limit 50",
          "alter role writer connection limit 30");

  /** What drivers and pools say first; the last ones are what Java's do after a reading session. */
  private static final String[] SESSION_INIT_SQL = {
    "",
    "set application_name = 'shop'",
    "set session characteristics as transaction read write",
    "set default_transaction_read_only = off"
  };

  private static final List<String> REGIONS = List.of("eu", "us", "ap", "sa", "af");

  static RandomCluster of(long seed, int version) {
    int size = 2 + of("size", seed).nextInt(4);
    Conninfo conninfo = pick(of("conninfo", seed), Conninfo.values());
    // A standby that lists all hosts streams from the one that accepts writes.
    List<DrawnNode> nodes = randomNodes(seed, size, conninfo != Conninfo.HOSTS);
    Synchronous synchronous = pick(of("synchronous", seed), Synchronous.values());
    int directStandbys = (int) nodes.stream().skip(1).filter(node -> node.upstream() == 0).count();
    int requiredStandbys = directStandbys > 1 && of("needed", seed).nextInt(4) == 0 ? 2 : 1;
    return new RandomCluster(
        seed,
        version,
        nodes,
        UsualSettings.randomSettings(version, of("settings", seed)),
        synchronous,
        synchronous == Synchronous.NOWHERE ? "" : names(nodes, requiredStandbys, of("names", seed)),
        synchronous == Synchronous.NOWHERE ? 0 : requiredStandbys,
        conninfo,
        of("slots", seed).nextBoolean(),
        version < 15 || of("superuser", seed).nextBoolean(),
        randomStatements(of("statements", seed)),
        pick(of("greeting", seed), SESSION_INIT_SQL),
        randomHabits(of("habits", seed)),
        randomPolicy(of("policy", seed)),
        RandomFault.randomFaults(size, of("faults", seed)));
  }

  private static RandomGenerator of(String aspect, long seed) {
    return new SplittableRandom(seed * 1_000_003 + aspect.hashCode());
  }

  @SafeVarargs
  private static <T> T pick(RandomGenerator random, T... values) {
    return values[random.nextInt(values.length)];
  }

  private static List<DrawnNode> randomNodes(long seed, int size, boolean mayCascade) {
    RandomGenerator random = of("nodes", seed);
    boolean cascades = random.nextInt(3) == 0 && mayCascade;
    int namingStyle = random.nextInt(5);
    return IntStream.range(0, size)
        .mapToObj(i -> {
          String name = NAME + "-" + REGIONS.get(i);
          int upstream = cascades && i > 1 ? random.nextInt(i) : 0;
          return new DrawnNode(name, REGIONS.get(i), applicationName(namingStyle, name), upstream);
        })
        .toList();
  }

  private static String applicationName(int namingStyle, String name) {
    return switch (namingStyle) {
      case 0 -> name.replace('-', '_');
      case 1 -> name.toUpperCase(Locale.ROOT);
      case 2 -> ""; // then cluster_name is taken, which is the node's name here
      default -> name;
    };
  }

  private static String names(List<DrawnNode> nodes, int requiredStandbys, RandomGenerator random) {
    // A cascading standby confirms nothing to the primary. It is listed anyway, because it may be
    // promoted.
    String names =
        random.nextInt(4) == 0
            ? "*"
            : nodes.stream()
                .map(
                    node -> node.applicationName().isEmpty() ? node.name() : node.applicationName())
                .map(name -> '"' + name + '"')
                .collect(Collectors.joining(", "));
    return switch (random.nextInt(5)) {
      case 0 -> requiredStandbys == 1 ? names : "FIRST " + requiredStandbys + " (" + names + ")";
      case 1 -> "FIRST " + requiredStandbys + " (" + names + ")";
      case 2 -> requiredStandbys + " (" + names + ")";
      default -> "ANY " + requiredStandbys + " (" + names + ")";
    };
  }

  private static List<String> randomStatements(RandomGenerator random) {
    List<String> statements = new ArrayList<>();
    while (random.nextInt(3) == 0) {
      statements.add(ROLE_SETTINGS.get(random.nextInt(ROLE_SETTINGS.size())));
    }
    return List.copyOf(statements);
  }

  private static Set<Habit> randomHabits(RandomGenerator random) {
    Set<Habit> habits = EnumSet.noneOf(Habit.class);
    while (random.nextInt(2) == 0) {
      habits.add(pick(random, Habit.values()));
    }
    return habits;
  }

  private static Policy randomPolicy(RandomGenerator random) {
    return Policies.withFields(
        Policies.withShortDelays(),
        "max_loss_bytes",
        pick(random, 0, 0, 16_000_000),
        "on_silence_without_quorum",
        pick(random, "alert", "alert", "fail_over"));
  }

  /** Whether what is acknowledged has to outlive the primary. */
  boolean isProtected() {
    return synchronous != Synchronous.NOWHERE && syncCommitExemptions().isEmpty();
  }

  /** Whether that node, were it the primary, would have its commits wait. */
  boolean isProtected(String node) {
    return isProtected()
        && (synchronous == Synchronous.EVERYWHERE || names().getFirst().equals(node));
  }

  /** Returns the roles and databases with asynchronous commits, as {@code ALTER} names them. */
  List<String> syncCommitExemptions() {
    return statements.stream()
        .filter(statement -> statement.contains("synchronous_commit"))
        .map(statement -> statement.split(" "))
        .map(tokens -> tokens[1].toUpperCase(Locale.ROOT) + " " + tokens[2])
        .toList();
  }

  List<String> names() {
    return nodes.stream().map(DrawnNode::name).toList();
  }

  /** Returns a readable description. */
  String describe() {
    List<String> lines = new ArrayList<>();
    lines.add("seed " + seed + ", PostgreSQL " + version + ", " + nodes.size() + " nodes");
    for (DrawnNode node : nodes.subList(1, nodes.size())) {
      String nameSuffix = node.applicationName().isEmpty() ? "" : " as " + node.applicationName();
      lines.add(node.name() + " streams from " + nodes.get(node.upstream()).name() + nameSuffix);
    }
    lines.add("primary_conninfo: " + conninfo + (slots ? ", with slots" : ", without slots"));
    lines.add("synchronous_standby_names " + synchronous + ": " + synchronousNames);
    lines.add(
        "Failover Dashboard connects " + (superuser ? "as a superuser" : "with docs/roles.sql"));
    habits.forEach(habit -> lines.add(habit.description));
    lines.addAll(statements);
    lines.add("clients begin with: " + greeting);
    lines.add("settings: " + settings);
    lines.add(
        "policy: max_loss_bytes %d, on_silence_without_quorum %s"
            .formatted(policy.maxLossBytes(), policy.onSilenceWithoutQuorum()));
    faults.forEach(fault -> lines.add("then " + fault.describe(names())));
    return String.join("\n  ", lines);
  }
}
