package org.failoverdashboard.web.inside;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import jakarta.annotation.Resource;
import jakarta.inject.Inject;
import jakarta.transaction.UserTransaction;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import javax.sql.DataSource;
import org.eclipse.microprofile.config.inject.ConfigProperty;
import org.failoverdashboard.history.api.StandaloneHistory;
import org.failoverdashboard.history.api.past.InventoryProof;
import org.failoverdashboard.monitoring.api.observations.ClusterWatches;
import org.failoverdashboard.monitoring.api.views.LiveState;
import org.failoverdashboard.regions.api.ControlDatabase;
import org.failoverdashboard.regions.api.edits.ClusterForm;
import org.failoverdashboard.regions.api.edits.InventoryEdit;
import org.failoverdashboard.regions.api.edits.InventoryEditor;
import org.failoverdashboard.regions.api.edits.InventoryForm;
import org.failoverdashboard.regions.api.edits.NodeForm;
import org.failoverdashboard.regions.api.edits.RegionForm;
import org.failoverdashboard.regions.api.events.Actor;
import org.failoverdashboard.regions.api.inventory.Inventory;
import org.failoverdashboard.regions.api.inventory.Region;
import org.failoverdashboard.regions.api.time.Time;
import org.jboss.arquillian.container.test.api.Deployment;
import org.jboss.arquillian.junit5.ArquillianExtension;
import org.jboss.shrinkwrap.api.spec.WebArchive;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;

/** What only the container shows, seen from inside of it. */
@ExtendWith(ArquillianExtension.class)
@Tag("slow")
class ContainerIT {
  private static final InventoryEditor.Options WRITE = new InventoryEditor.Options(false, false);
  private static final int EDITS = 400;
  private static final Actor SOMEBODY = Actor.person("somebody");

  @Inject private Inventory inventory;
  @Inject private InventoryEditor editor;
  @Inject private LiveState live;
  @Inject private ClusterWatches watches;
  @Inject private ControlDatabase control;
  @Inject private Time time;

  @Resource(lookup = "jdbc/control")
  private DataSource database;

  @Resource(lookup = "jdbc/control", shareable = false)
  private DataSource unshared;

  @Resource(lookup = "java:comp/UserTransaction")
  private UserTransaction transaction;

  @Inject
  @ConfigProperty(name = "failover.http.port")
  private int port;

  @Inject
  @ConfigProperty(name = "failover.admin.password")
  private String password;

  @Deployment
  static WebArchive program() {
    return TestArchive.of(
        ContainerIT.class,
        RandomEdits.class,
        Sql.class,
        Patience.class,
        Visitor.class,
        Visitor.First.class);
  }

  @BeforeEach
  void theControlDatabaseIsReady() {
    patience().await("the control database", control::migrated);
  }

  @Test
  void beansOfEveryModuleAreInjected() {
    assertThat(watches.observer()).isEqualTo("inside");
    assertThat(watches.all()).isEmpty();
    assertThat(live.clusters()).isEmpty();
    assertThat(inventory.clusters()).isEmpty();
  }

  @Test
  void aTimerReadsTheInventoryAgainWithoutAnybodyAsking() {
    sql().execute("insert into region values ('timed', 'Timed', 1, 2, 'timed')");

    patience().await("the region in memory", () -> codes().contains("timed"));
  }

  @Test
  void aTimerKeepsTheLease() {
    String expires = "select extract(epoch from expires_at)::text from lease";
    patience().await("the lease", () -> !sql().texts(expires).isEmpty());
    List<String> before = sql().texts(expires);

    patience().await("a longer lease", () -> !sql().texts(expires).equals(before));

    assertThat(sql().texts("select token::text from lease")).containsExactly("1");
  }

  @Test
  void anEditIsWrittenAndKnownAtOnce() {
    editor.edit(new InventoryEdit.CreateRegion(region("written")), WRITE, SOMEBODY);

    assertThat(stored("region", "code")).contains("written");
    assertThat(codes()).contains("written");
  }

  @Test
  void anEditAndItsEventsAreOneTransaction() {
    editor.edit(new InventoryEdit.CreateRegion(region("told")), WRITE, SOMEBODY);
    assertThat(
            sql()
                .texts(
                    "select type from event join region on region.xmin = event.xmin"
                        + " where code = 'told' and stream = 'region:told'"))
        .containsExactly("inventory.region_created");

    sql().execute("alter table event add constraint never check (stream <> 'region:untold')");
    assertThatThrownBy(
            () -> editor.edit(new InventoryEdit.CreateRegion(region("untold")), WRITE, SOMEBODY))
        .isInstanceOf(RuntimeException.class);
    sql().execute("alter table event drop constraint never");
    assertThat(stored("region", "code")).doesNotContain("untold");
  }

  @Test
  void whatManyEditAtOnceIsToldInTheOrderInWhichItWasDone() throws Exception {
    try (ExecutorService editors = Executors.newVirtualThreadPerTaskExecutor()) {
      for (int i = 0; i < 40; i++) {
        RegionForm named = new RegionForm("raced", "name " + i, 1.0, 2.0, null, null);
        InventoryForm form = new InventoryForm(List.of(named), null);
        editors.submit(() -> editor.edit(new InventoryEdit.Import(form, false), WRITE, SOMEBODY));
      }
    }

    assertThat(told("id::text")).hasSize(40);
    String name =
        "jsonb_path_query_first(payload, '$.changes[*] ? (@.field == \"name\").%s') #>> '{}'";
    List<String> from = told(name.formatted("from"));
    List<String> to = told(name.formatted("to"));
    assertThat(from.subList(1, from.size())).isEqualTo(to.subList(0, to.size() - 1));
    assertThat(sql().texts("select name from region where code = 'raced'"))
        .containsExactly(to.getLast());
  }

  /** Other tests want an empty inventory, so there is none before and after. */
  @Test
  void whateverWasEditedReplayingTheEventsGivesTheTablesByteForByte() throws Exception {
    InventoryEdit clear = new InventoryEdit.Import(new InventoryForm(List.of(), List.of()), true);
    editor.edit(clear, WRITE, SOMEBODY);
    long seed = Long.getLong("history.seed", time.nanoTime() % 100_000);

    int done = new RandomEdits(editor, seed).make(EDITS);

    InventoryProof proof = StandaloneHistory.proveInventory(unshared);
    assertThat(proof.told()).as("-Dhistory.seed=" + seed).isEqualTo(proof.stored());
    assertThat(done).as("edits that were done, of seed " + seed).isGreaterThan(EDITS / 4);
    editor.edit(clear, WRITE, SOMEBODY);
    assertThat(StandaloneHistory.proveInventory(unshared).told()).isEqualTo("{}");
    patience()
        .await("nothing to watch", () -> watches.all().isEmpty() && live.clusters().isEmpty());
  }

  @Test
  void anEditThatFailsHalfWayLeavesNothing() {
    sql().execute("alter table node add constraint never check (name <> 'refused')");
    InventoryForm form =
        new InventoryForm(List.of(region("half")), List.of(cluster("half", "half", "refused")));

    assertThatThrownBy(() -> editor.edit(new InventoryEdit.Import(form, false), WRITE, SOMEBODY))
        .isInstanceOf(RuntimeException.class);

    assertThat(stored("region", "code")).doesNotContain("half");
    assertThat(stored("cluster", "name")).doesNotContain("half");
    assertThat(codes()).doesNotContain("half");
    sql().execute("alter table node drop constraint never");
  }

  @Test
  void anEditJoinsTheTransactionThatIsThere() throws Exception {
    transaction.begin();
    editor.edit(new InventoryEdit.CreateRegion(region("undone")), WRITE, SOMEBODY);
    transaction.rollback();

    assertThat(stored("region", "code")).doesNotContain("undone");
  }

  @Test
  void restAnswersOnlyWhoeverSignsIn() throws Exception {
    Visitor visitor = new Visitor(port);

    assertThat(visitor.status("/api/v1/clusters", null)).isEqualTo(401);
    assertThat(visitor.status("/api/v1/clusters", "wrong")).isEqualTo(401);
    assertThat(visitor.status("/api/v1/clusters", password)).isEqualTo(200);
  }

  @Test
  void theWebSocketBeginsWithASnapshot() throws Exception {
    assertThat(new Visitor(port).firstMessage("/ws/v1/live", password)).contains("snapshot");
  }

  private List<String> codes() {
    return inventory.regions().stream().map(Region::code).toList();
  }

  private List<String> stored(String table, String column) {
    return sql().texts("select " + column + " from " + table);
  }

  /** Of each event of the region that many edited, in the order of the store. */
  private List<String> told(String what) {
    return sql()
        .texts("select " + what + " from event where stream = 'region:raced' order by position");
  }

  private static RegionForm region(String code) {
    return new RegionForm(code, code, 1.0, 2.0, null, null);
  }

  private static ClusterForm cluster(String name, String region, String node) {
    NodeForm primary =
        new NodeForm(
            node,
            region,
            "primary",
            "192.0.2.1",
            null,
            null,
            null,
            null,
            null,
            null,
            null,
            "nobody",
            "secret",
            null,
            null);
    return new ClusterForm(name, null, true, null, List.of(primary));
  }

  private Sql sql() {
    return new Sql(database);
  }

  private Patience patience() {
    return new Patience(time, Duration.ofSeconds(30));
  }
}
