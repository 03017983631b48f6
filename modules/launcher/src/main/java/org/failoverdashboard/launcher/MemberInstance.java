package org.failoverdashboard.launcher;

import com.fasterxml.jackson.databind.json.JsonMapper;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.time.Duration;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.TreeMap;
import java.util.concurrent.Executors;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import org.failoverdashboard.common.ProductVersion;
import org.failoverdashboard.common.secrets.Sha256;
import org.failoverdashboard.common.settings.Setting;
import org.failoverdashboard.embedded.DashboardServer;
import org.failoverdashboard.embedded.DashboardServerSettings;
import org.failoverdashboard.embedded.InstallationSecrets;
import org.failoverdashboard.embedded.ServerRestarter;
import org.failoverdashboard.group.GroupFiles;
import org.failoverdashboard.group.GroupLog;
import org.failoverdashboard.group.GroupMember;
import org.failoverdashboard.group.PasswordRotation;
import org.failoverdashboard.group.database.InstalledPostgres;
import org.failoverdashboard.group.domain.GroupException;
import org.failoverdashboard.group.domain.Heartbeat;
import org.failoverdashboard.jdbc.PasswordFilePlugin;
import org.failoverdashboard.regions.api.hooks.HookSettings;
import org.jspecify.annotations.Nullable;

/** Runs an instance together with its member of the group. */
public final class MemberInstance implements GroupMember.Instance {
  private static final Duration MAX_RESTART_DELAY = Duration.ofMinutes(1);

  /** The settings that heartbeats carry apart from the other {@link GroupSettings}. */
  static final List<Setting> COMPARED_SETTINGS =
      List.of(Setting.SECRET_KEY, Setting.ADMIN_PASSWORD, Setting.REJOIN_COMMAND);

  private static final JsonMapper JSON = new JsonMapper();

  private final ServerRestarter restarter = new ServerRestarter();
  private final ScheduledExecutorService tasks =
      Executors.newScheduledThreadPool(
          2, Thread.ofPlatform().daemon().name("member-instance").factory());
  private final DashboardServerSettings settings;
  private final CommandContext context;
  private final GroupFiles files;
  private final Heartbeat.Installation installation;
  private @Nullable DashboardServerSettings memberSettings;
  private volatile @Nullable DashboardServer server;
  private volatile InstanceHealth health;
  private boolean stopping;

  MemberInstance(DashboardServerSettings settings, CommandContext context) {
    this.settings = settings;
    this.context = context;
    this.files = GroupFiles.in(settings.directory());
    this.installation = installationOf(settings);
    this.health = new InstanceHealth(context.time());
  }

  /** Describes what the members compare. Only digests leave the host. */
  public static Heartbeat.Installation installationOf(DashboardServerSettings settings) {
    List<String> compared = COMPARED_SETTINGS.stream().map(Setting::variable).toList();
    Map<String, String> digests = new TreeMap<>();
    Map<String, String> hooks = new TreeMap<>();
    settings
        .environment()
        .forEach((name, value) -> {
          if (compared.contains(name)) {
            digests.put(name, digest(value));
          } else if (HookSettings.isSetting(name)) {
            hooks.put(name, value);
          }
        });
    digests.put("A fence, restart or hook command", digest(hooks.toString()));
    Map<String, String> shared = new TreeMap<>(GroupSettings.toCompare(settings.environment()));
    shared.replaceAll((_, value) -> digest(value));
    return new Heartbeat.Installation(ProductVersion.CURRENT, digests, shared);
  }

  private static String digest(String value) {
    return HexFormat.of().formatHex(Sha256.of(value), 0, 4);
  }

  public static String configuredPostgres(CommandContext context) {
    return context.variables().getOrDefault(Setting.GROUP_POSTGRES.variable(), "").strip();
  }

  /** An external database would silently make this a second installation. */
  public static void rejectExternalDatabase(DashboardServerSettings settings) {
    if (!settings.usesEmbeddedDatabase()) {
      throw new LauncherException(
          "FAILOVER_DB_HOST is set, but a group runs its own control database. Unset it. To bring its data into a group, restore a backup of it here before you create the group.");
    }
  }

  synchronized DashboardServer start() {
    rejectExternalDatabase(settings);
    if (!InstallationSecrets.existIn(settings.directory())) {
      throw new LauncherException(
          "secrets.properties is missing in %s. Copy it from another member."
              .formatted(settings.directory()));
    }
    try {
      GroupLog.configure(files, context.console()::print);
      GroupMember member =
          new GroupMember(
              files,
              InstalledPostgres.ofVersion(
                  files.state().postgresVersion(), configuredPostgres(context)),
              this,
              context.time());
      ShutdownHook.register(
          "stop-member",
          () -> {
            // The instance needs the control database to hand over its lease.
            try (member;
                restarter) {
              stop();
            }
          });
      member.start();
      PasswordRotation rotation = new PasswordRotation(files, member);
      var _ = tasks.scheduleWithFixedDelay(rotation::step, 0, 500, TimeUnit.MILLISECONDS);
      memberSettings =
          settings
              .with(
                  Map.of(
                      Setting.INSTANCE.variable(),
                      files.self().name(),
                      Setting.INSTANCE_REGION.variable(),
                      files.self().region(),
                      Setting.REDIS_URL.variable(),
                      settings
                          .environment()
                          .getOrDefault(Setting.REDIS_URL.variable(), member.redisUrl()),
                      Setting.GROUP_STATUS.variable(),
                      files.status().toString(),
                      PasswordFilePlugin.FILE_VARIABLE,
                      rotation.passwordFile().toString()))
              .with(GroupMember.databaseVariables(member.databasePort(), secrets()));
    } catch (IOException e) {
      throw new UncheckedIOException("Cannot start this member of the group", e);
    }
    DashboardServer first = startServer();
    var _ = tasks.scheduleWithFixedDelay(this::checkHealth, 0, 2, TimeUnit.SECONDS);
    restarter.watch(
        "Liberty",
        () -> !needsRestart(),
        this::restart,
        MAX_RESTART_DELAY,
        message -> context.console().print("WARNING: " + message));
    return first;
  }

  @Override
  public Optional<String> problem() {
    DashboardServer current = server;
    return current != null && !current.liberty().isRunning()
        ? Optional.of("is not running")
        : health.problem();
  }

  @Override
  public Heartbeat.Installation installation() {
    return installation;
  }

  @Override
  public Map<String, String> sharedSettings() {
    return GroupSettings.toSend(settings.environment());
  }

  @Override
  public InstallationSecrets secrets() {
    return InstallationSecrets.in(settings.directory());
  }

  @Override
  public void install(InstallationSecrets secrets) {
    if (!secrets.hasKeys()) {
      InstallationSecrets.update(settings.directory(), it -> it.merge(secrets));
      return;
    }
    DashboardServer current;
    synchronized (this) {
      InstallationSecrets stored = secrets();
      if (!stored.secretKey().equals(secrets.secretKey())
          && !stored.secretKey().equals(secrets.previousKey())) {
        throw new GroupException(
            "A member has the key of an interrupted rotation, and did not replace it. Copy secrets.properties from that member to this host, and run the command again.");
      }
      InstallationSecrets.update(settings.directory(), it -> it.merge(secrets));
      current = Objects.requireNonNull(server);
      if (!stopping && !current.secretKey().equals(secrets.secretKey())) {
        context.console().print("Restarting the instance with a new secret key.");
        current.close();
        current = startServer();
      }
    }
    current.awaitReady();
  }

  private void checkHealth() {
    // Read first, so that a late response does not count for the next process.
    InstanceHealth checked = health;
    Objects.requireNonNull(server)
        .liberty()
        .fetchHealth()
        .ifPresent(
            response -> checked.responded(response.statusCode() == 200, !isAlive(response.body())));
  }

  private static boolean isAlive(String healthReport) {
    try {
      return JSON.readTree(healthReport).findParents("name").stream()
          .anyMatch(it ->
              it.path("name").asText().equals("alive") && it.path("status").asText().equals("UP"));
    } catch (IOException _) {
      return false;
    }
  }

  private synchronized boolean needsRestart() {
    return !stopping && Objects.requireNonNull(server).liberty().hasFailed();
  }

  private synchronized void restart() {
    if (!needsRestart()) {
      return;
    }
    DashboardServer failed = Objects.requireNonNull(server);
    failed.liberty().kill();
    if (failed.secretKey().equals(secrets().secretKey())) {
      // Unlike a new server, this also starts on a disk with little free space.
      health = new InstanceHealth(context.time());
      failed.liberty().start();
    } else {
      startServer();
    }
  }

  private DashboardServer startServer() {
    health = new InstanceHealth(context.time());
    server = DashboardServer.start(Objects.requireNonNull(memberSettings), context.time());
    return server;
  }

  private synchronized void stop() {
    stopping = true;
    tasks.shutdown();
    if (server != null) {
      server.close();
    }
  }
}
