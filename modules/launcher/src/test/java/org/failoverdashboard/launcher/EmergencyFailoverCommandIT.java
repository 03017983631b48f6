package org.failoverdashboard.launcher;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import java.nio.file.Files;
import java.nio.file.Path;
import java.sql.DriverManager;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import java.util.function.BooleanSupplier;
import java.util.regex.MatchResult;
import java.util.regex.Pattern;
import org.failoverdashboard.common.time.Time;
import org.failoverdashboard.embedded.InstallationSecrets;
import org.failoverdashboard.embedded.PostgresServer;
import org.failoverdashboard.fixtures.Eventually;
import org.failoverdashboard.fixtures.deployment.Commands;
import org.failoverdashboard.fixtures.deployment.Deployment;
import org.failoverdashboard.group.GroupFiles;
import org.failoverdashboard.group.GroupLog;
import org.failoverdashboard.group.GroupMember;
import org.failoverdashboard.group.database.InstalledPostgres;
import org.failoverdashboard.group.domain.GroupException;
import org.failoverdashboard.group.domain.Heartbeat;
import org.failoverdashboard.lab.DashboardClient;
import org.failoverdashboard.lab.DemoTopology;
import org.failoverdashboard.lab.Lab;
import org.failoverdashboard.lab.LabCluster;
import org.failoverdashboard.lab.LabException;
import org.failoverdashboard.lab.LabNode;
import org.failoverdashboard.lab.RejoinScript;
import org.failoverdashboard.lab.SqlClient;
import org.failoverdashboard.lab.control.LabControlServer;
import org.failoverdashboard.launcher.group.LauncherHosts;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/**
 * Follows the troubleshooting page after a group has lost two members and a cluster its primary.
 * Only the survivor, a, runs an instance.
 */
@Tag("group")
class EmergencyFailoverCommandIT extends LauncherHosts {
  private final Time time = deployment.time();
  private final LabCluster cluster =
      deployment.own(
          LabCluster.start(
              DemoTopology.orders(directory).withPostgresDefaults().withoutProxies(), time));
  private final Path rejoinAllowed = directory.resolve("rejoin-allowed");
  private int rows;

  /** A member without an instance. */
  public record BareMember(InstallationSecrets secrets, Heartbeat.Installation installation)
      implements GroupMember.Instance {
    public static void main(String[] arguments) throws Exception {
      CommandContext context = CommandContext.ofProcess();
      Path data = new DataOption().resolve(context);
      BareMember instance =
          new BareMember(
              InstallationSecrets.in(data),
              MemberInstance.installationOf(StartCommand.settings(data, context)));
      GroupLog.configure(GroupFiles.in(data), context.console()::print);
      new GroupMember(GroupFiles.in(data), InstalledPostgres.newest(""), instance, context.time())
          .start();
      context.pause(Duration.ofHours(1));
    }

    @Override
    public void install(InstallationSecrets replacement) {
      throw new GroupException("This test does not rotate keys.");
    }
  }

  @BeforeEach
  void configure() {
    deployment.onClose(LabControlServer.start(new Lab(List.of(cluster), time), directory, time));
    settings.put("SUDO_USER", "ann");
    settings.put(
        "FAILOVER_REJOIN_COMMAND",
        "bash " + directory + "/delayed-rejoin.sh {cluster} {node} {primary} {mode}");
  }

  @Test
  @Timeout(value = 15, unit = TimeUnit.MINUTES)
  void clientsWriteAgainAndTheReturningGroupAdoptsTheResult() throws Exception {
    List<String> commands =
        Files.readAllLines(Path.of("../../docs/operations/troubleshooting.md")).stream()
            .filter(line ->
                line.contains("sudo failover emergency-failover") && !line.contains("--approve"))
            .map(line -> line.replace("sudo failover", "").strip())
            .toList();
    String plan = commands.getFirst();
    String failover = commands.getLast();
    assertThat(run("a", 1, plan)).contains("Cannot reach an instance");
    createGroup();
    assertThat(run("a", 3, plan)).contains("a normal failover is possible");

    // The survivor is the control primary, and keeps running.
    LabNode first = loseMajorityAndPrimary("a");
    assertWritesFailPromptly();
    assertThat(run("a", 0, plan)).contains("Promote:", "no acknowledged commit is lost");
    assertThat(run("a", 2, failover)).contains("confirm with --yes");
    assertThat(cluster.primary()).isEmpty();
    assertThat(run("a", 0, failover + " --yes")).contains("has committed a test write");
    writeThroughRouting();
    assertThat(run("a", 0, failover + " --yes")).contains("has already promoted");
    restore(first, 1);

    // The survivor is a standby, and restarts before and after the command.
    run("a", 0, "group switchover b");
    LabNode second = loseMajorityAndPrimary("b");
    restartSurvivor(second);
    String risks = run("a", 3, plan);
    assertThat(risks).contains("primary-never-seen", "owner-unknown");
    assertThat(run("a", 0, failover + " --yes " + find("--override \\S+", risks)))
        .contains("has committed a test write")
        .doesNotContain("no acknowledged commit is lost");
    writeThroughRouting();
    restartSurvivor(second);
    writeThroughRouting();
    restore(second, 2);
    run("a", 0, "verify-history");
  }

  @Test
  @Timeout(value = 10, unit = TimeUnit.MINUTES)
  void worksAfterARestartWhileAnExternalControlDatabaseCannotCommit() throws Exception {
    PostgresServer control = deployment.startPostgres("control");
    settings.putAll(
        Map.of(
            "FAILOVER_DB_HOST",
            "127.0.0.1",
            "FAILOVER_DB_PORT",
            "" + control.port(),
            "FAILOVER_DB_NAME",
            "postgres",
            "FAILOVER_DB_USER",
            "postgres",
            "FAILOVER_DB_PASSWORD",
            Deployment.PASSWORD));
    start("a", "start");
    await("the secrets", () -> InstallationSecrets.existIn(directory.resolve("a")));
    addCluster();
    LabNode primary = writeThroughRouting();
    SqlClient.on(control, "postgres")
        .execute("alter system set synchronous_standby_names = 'lost'", "select pg_reload_conf()");
    primary.server().killHost();
    assertWritesFailPromptly();
    restartSurvivor(primary);

    String failover = "emergency-failover orders --reason lost --yes ";
    run("a", 0, failover + find("--override \\S+", run("a", 3, failover)));
    assertThat(writeThroughRouting()).isNotEqualTo(primary);
  }

  /** The client gives up after 30 s. The pause outlasts the last lease renewal. */
  private void assertWritesFailPromptly() throws InterruptedException {
    time.sleep(Duration.ofSeconds(2));
    DashboardClient.Answer answer =
        api("a")
            .send(
                "POST",
                "/api/v1/regions",
                "{\"code\": \"x\", \"name\": \"X\", \"latitude\": 1, \"longitude\": 1}");
    assertThat(answer.status()).as(answer.toString()).isEqualTo(503);
  }

  private void createGroup() throws Exception {
    RejoinScript.install(directory, directory);
    Files.writeString(
        directory.resolve("delayed-rejoin.sh"),
        "until [ -e %s ]; do sleep 0.2; done; exec bash %s/rejoin.sh \"$@\""
            .formatted(rejoinAllowed, directory));
    run("a", 0, "group create --no-start" + identity("a"));
    start("a", "start");
    await("the instance", () -> api("a").get("/api/v1/group").toString().contains("has 1 of 3"));
    for (String host : List.of("b", "c")) {
      standardInput = tokenIn(run("a", 0, "group invite"));
      run(host, 0, "group join --no-start" + identity(host));
      start(host, "start");
    }
    awaitGroup("a");
    addCluster();
  }

  private void addCluster() throws InterruptedException {
    await(
        "the import",
        () ->
            api("a")
                .postYaml(
                    "/api/v1/inventory/import",
                    DemoTopology.yaml(DemoTopology.inventory(List.of(cluster))))
                .isObject());
    await(
        "the ownership marker",
        () ->
            SqlClient.on(cluster.nodes().getLast())
                .holds(
                    "select exists (select from pg_db_role_setting where setconfig::text like '%held by%')"));
  }

  private LabNode loseMajorityAndPrimary(String controlPrimary) throws Exception {
    awaitGroup(controlPrimary);
    await("a healthy cluster", () -> api("a").get("/api/v1/status").toString().contains("HEALTHY"));
    LabNode primary = writeThroughRouting();
    running.remove("b").killTree();
    running.remove("c").killTree();
    primary.server().killHost();
    return primary;
  }

  private void restartSurvivor(LabNode lost) throws Exception {
    running.remove("a").killTree();
    start("a", "start");
    await(
        "the local inventory",
        () -> route(lost).body().toString().contains(lost.name()) && route(lost).status() == 503);
  }

  /** Steps 5 and 6. */
  private void restore(LabNode former, int failovers) throws Exception {
    LabNode primary = cluster.primary().orElseThrow();
    start("b", "start");
    start("c", "start");
    await(
        "the operator in the history",
        () ->
            Pattern.compile("Two regions are lost: \\S+ was promoted in an emergency failover\"")
                    .matcher(api("a").get("/api/v1/audit?actor=ann@a").toString())
                    .results()
                    .map(MatchResult::group)
                    .distinct()
                    .count()
                == failovers);
    former.server().start();
    await("the fence", () -> SqlClient.on(former).text("show transaction_read_only").equals("on"));
    Files.createFile(rejoinAllowed);
    await("the rejoin", () -> former.streamsFrom(primary));
    Files.delete(rejoinAllowed);
    assertThat(writeThroughRouting()).isEqualTo(primary);
    awaitGroup(null);
  }

  /**
   * Commits on the only node that a load balancer would use, and checks that it has every earlier
   * row.
   */
  private LabNode writeThroughRouting() throws Exception {
    await("one routed node", () -> routed().size() == 1);
    LabNode node = routed().getFirst();
    SqlClient client =
        new SqlClient(() ->
            DriverManager.getConnection(
                "jdbc:postgresql://" + node.address() + "/app?socketTimeout=10",
                cluster.writer().user(),
                cluster.writer().password()));
    rows++;
    client.execute("insert into ticks values (" + rows + ", now())");
    assertThat(client.number("select count(*) from ticks")).isEqualTo(rows);
    assertThat(client.text("show synchronous_standby_names")).startsWith("ANY 1");
    return node;
  }

  private List<LabNode> routed() {
    return cluster.nodes().stream().filter(node -> route(node).status() == 200).toList();
  }

  private DashboardClient.Answer route(LabNode node) {
    return api("a").send("GET", "/lb/v1/clusters/orders/nodes/" + node.name() + "/primary", "");
  }

  /**
   * @param primary null for any member
   */
  private void awaitGroup(@Nullable String primary) throws Exception {
    await(
        "three working members",
        () -> {
          JsonNode members = api("a").get("/api/v1/group").findPath("members");
          List<String> roles = members.findValuesAsText("role");
          return roles.stream().sorted().toList().equals(List.of("PRIMARY", "STANDBY", "STANDBY"))
              && !members.findValuesAsText("voter").contains("false")
              && (primary == null
                  || members.get(roles.indexOf("PRIMARY")).path("name").asText().equals(primary));
        });
  }

  private void await(String description, BooleanSupplier condition) throws InterruptedException {
    Eventually.holds(
        () -> description + "\n" + running.get("a").logTail(),
        Eventually.STARTUP_TIMEOUT,
        () -> {
          time.sleep(Duration.ofMillis(300));
          try {
            return condition.getAsBoolean();
          } catch (LabException | IllegalStateException _) {
            return false;
          }
        });
  }

  private static String find(String regex, String text) {
    return Pattern.compile(regex).matcher(text).results().findFirst().orElseThrow().group();
  }

  @Override
  protected String address(String host) {
    return "127.0.0." + (31 + "abc".indexOf(host));
  }

  @Override
  protected List<String> program(String host, String arguments) {
    return host.equals("a") || !arguments.equals("start")
        ? super.program(host, arguments)
        : Commands.java(
            "--enable-native-access=ALL-UNNAMED",
            "-Dfailover.repository=../..",
            "-cp",
            "target/classes:target/test-classes:target/lib/*",
            BareMember.class.getName());
  }
}
