package org.failoverdashboard.embedded;

import java.io.IOException;
import java.net.InetSocketAddress;
import java.net.URI;
import java.net.URISyntaxException;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.regex.Pattern;
import org.failoverdashboard.common.ExitCodes;
import org.failoverdashboard.common.network.BoundedHttpClient;
import org.failoverdashboard.common.settings.Setting;
import org.failoverdashboard.common.time.Time;
import org.jspecify.annotations.Nullable;

/**
 * Runs Liberty as a direct child process. It bypasses Liberty's start script, because an
 * intermediate shell would die with this JVM and leave the server running.
 */
public final class LibertyServer implements AutoCloseable {
  /** For which fleet the JVM is tuned, {@code small} or {@code large}. */
  public static final String TUNING_VARIABLE = "FAILOVER_TUNING";

  private static final Duration START_TIMEOUT = Duration.ofMinutes(5);

  /** A switchover that is under way is ended first, which may take half of it. */
  private static final Duration STOP_TIMEOUT = Duration.ofSeconds(30);

  private static final Duration POLL_INTERVAL = Duration.ofMillis(100);
  private static final String APPLICATION_FAILED_CODE = "CWWKZ0002E";

  /** As {@code ControlDatabaseState} logs it, to the end of the line or of the field in JSON. */
  private static final Pattern DATABASE_FAILURE_PATTERN =
      Pattern.compile("Control database FAILED: (.*?)(?:\",\"|$)", Pattern.MULTILINE);

  /** Every address, as Liberty, IPv4 and IPv6 write it. */
  private static final Pattern WILDCARD_HOST_PATTERN = Pattern.compile("[*0.:\\[\\]]+");

  /** What bind(2) says of EACCES: "the address is protected, and the user is not the superuser". */
  private static final String PERMISSION_DENIED = "Permission denied";

  /** Made with the first question, when Liberty is under way: it takes a third of a second. */
  private static final class Http {
    static final BoundedHttpClient CLIENT = BoundedHttpClient.create();
  }

  private final LibertySettings settings;
  private final LibertyFiles files;
  private final Time time;
  private volatile @Nullable ChildProcess process;
  private boolean stopRequested;

  public LibertyServer(LibertySettings settings, Time time) {
    this.settings = settings;
    this.files = new LibertyFiles(settings);
    this.time = time;
  }

  /** Where it answers. */
  public URI uri() {
    return uri("http", settings.environment(), settings.httpPort());
  }

  /**
   * Returns the URL of the listen address, using loopback for a wildcard address.
   *
   * @param scheme http or https
   * @param variables supplies {@code FAILOVER_HTTP_HOST} or {@code FAILOVER_HTTPS_HOST}
   */
  public static URI uri(String scheme, Map<String, String> variables, int port) {
    String host = bindHost(scheme, variables);
    String address = WILDCARD_HOST_PATTERN.matcher(host).matches() ? "127.0.0.1" : host;
    try {
      return new URI(scheme, null, address, port, null, null, null);
    } catch (URISyntaxException e) {
      throw new EmbeddedServerException(
          hostSetting(scheme).variable() + " is not a valid host name or address: " + host, e);
    }
  }

  private static String bindHost(String scheme, Map<String, String> variables) {
    return hostSetting(scheme).read(String.class, variables).strip();
  }

  private static Setting hostSetting(String scheme) {
    return scheme.equals("http") ? Setting.HTTP_HOST : Setting.HTTPS_HOST;
  }

  /** What the server prints; its messages in full are in {@code failover/logs} beside it. */
  public Path log() {
    return settings.outputDirectory().resolve("liberty.log");
  }

  /**
   * Starts the process and returns at once.
   *
   * @throws EmbeddedServerException when a port is taken or it cannot be started
   */
  public synchronized void start() {
    stopRequested = false;
    try {
      prepareStart();
      process =
          ChildProcess.start(
              new ProcessUser.CurrentOsUser(),
              launchCommand(),
              environment(),
              settings.outputDirectory(),
              log());
    } catch (IOException e) {
      throw new EmbeddedServerException("Cannot start Liberty: " + e.getMessage(), e);
    }
  }

  /**
   * Starts it in place of this very process, which it ends; what it prints goes where this one's
   * went.
   *
   * @throws EmbeddedServerException when a port is taken or it cannot be started
   */
  public void replaceThisProcess() {
    Map<String, String> variables = new HashMap<>(System.getenv());
    variables.putAll(environment());
    try {
      prepareStart();
      ProcessReplacer.exec(launchCommand(), variables);
    } catch (IOException e) {
      throw new EmbeddedServerException("Cannot start Liberty: " + e.getMessage(), e);
    }
  }

  /**
   * @param variables of which {@code FAILOVER_HTTP_HOST} and {@code FAILOVER_HTTPS_HOST} count
   * @throws EmbeddedServerException when a server could not listen at one of the ports
   */
  public static void checkPorts(Map<String, String> variables, int httpPort, int httpsPort) {
    refuseSamePort(variables, httpPort, httpsPort);
    requireFreePort(bindHost("http", variables), httpPort, "FAILOVER_HTTP_PORT");
    requireFreePort(bindHost("https", variables), httpsPort, "FAILOVER_HTTPS_PORT");
  }

  /**
   * Returns a warning if the listen address is not local. Liberty would start without that
   * listener.
   */
  public static Optional<String> nonLocalAddressWarning(
      String scheme, Map<String, String> variables) {
    String host = bindHost(scheme, variables);
    return bindError(host, 0).isEmpty()
        ? Optional.empty()
        : Optional.of(
            "%s is %s, which is not an address of this machine. Set it to a local address or to * for all addresses, or unset it."
                .formatted(hostSetting(scheme).variable(), host));
  }

  private void prepareStart() throws IOException {
    checkPorts(settings.environment(), settings.httpPort(), settings.httpsPort());
    Files.createDirectories(settings.outputDirectory());
    if (Files.exists(log())) {
      // It may explain a crash.
      Files.move(
          log(), log().resolveSibling("liberty.previous.log"), StandardCopyOption.REPLACE_EXISTING);
    }
    files.prepare();
  }

  /**
   * Returns when the application says that it is ready.
   *
   * @throws EmbeddedServerException when it ends, the application fails, or it takes too long
   */
  public void awaitReady() {
    awaitReady(START_TIMEOUT);
  }

  /** Waits until the application is ready; longer than usual where several start at once. */
  public void awaitReady(Duration timeout) {
    if (!isReadyWithin(timeout)) {
      String databaseError = controlDatabaseError();
      throw startFailure(
          "The application is not ready after "
              + timeout.toMinutes()
              + " min"
              + (databaseError.isEmpty() ? "" : ": " + databaseError));
    }
  }

  /**
   * Whether the application and all it depends on get ready within that time.
   *
   * @throws EmbeddedServerException when it ends, or the application fails
   */
  boolean isReadyWithin(Duration timeout) {
    long deadlineNanos = time.nanoTime() + timeout.toNanos();
    while (!isReady()) {
      if (hasFailed()) {
        throw startFailure("Liberty failed to start the application");
      }
      if (DiskSpace.isFull(settings.outputDirectory())) {
        throw diskFullError("Liberty cannot start");
      }
      if (time.nanoTime() - deadlineNanos > 0) {
        return false;
      }
      try {
        time.sleep(POLL_INTERVAL);
      } catch (InterruptedException e) {
        Thread.currentThread().interrupt();
        throw startFailure("Interrupted while Liberty was starting");
      }
    }
    return true;
  }

  /** Whether the application has read its inventory, and all it depends on is ready. */
  public boolean isReady() {
    return fetchHealth().filter(response -> response.statusCode() == 200).isPresent();
  }

  /** Returns why the reachable control database cannot be used; otherwise an empty string. */
  public String controlDatabaseError() {
    if (fetchHealth().filter(response -> response.body().contains("\"FAILED\"")).isEmpty()) {
      return "";
    }
    String fallbackMessage = "The control database cannot be used";
    try {
      return DATABASE_FAILURE_PATTERN
          .matcher(Files.readString(log()))
          .results()
          .map(match -> match.group(1))
          .reduce(fallbackMessage, (_, last) -> last);
    } catch (IOException e) {
      return fallbackMessage;
    }
  }

  /** Whether the process has exited, or runs without the application. */
  public boolean hasFailed() {
    return !isRunning() || logTail().contains(APPLICATION_FAILED_CODE);
  }

  /** Returns the response to all health checks; empty if there is none within five seconds. */
  public Optional<HttpResponse<String>> fetchHealth() {
    HttpRequest request =
        HttpRequest.newBuilder(uri().resolve("/health")).timeout(Duration.ofSeconds(5)).build();
    try {
      return Optional.of(Http.CLIENT.send(request));
    } catch (IOException e) {
      return Optional.empty();
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
      return Optional.empty();
    }
  }

  public boolean isRunning() {
    ChildProcess child = process;
    return child != null && child.isAlive();
  }

  /** Suspends the server. Connections stay open but get no response. */
  public void pause() {
    requireRunning().signal(Signal.STOP);
  }

  /** It wakes and goes on as if nothing had happened. */
  public void resume() {
    requireRunning().signal(Signal.CONT);
  }

  /**
   * Waits for the process to exit, and restarts it if its watchdog ended it.
   *
   * @return an exception with the end of the log
   */
  public EmbeddedServerException awaitEnd() {
    ChildProcess child = Objects.requireNonNull(process, "Liberty was not started");
    while (!child.awaitExit(Duration.ofDays(1))) {
      // It goes on.
    }
    if (child.exitCode() == ExitCodes.STALLED && restart()) {
      return awaitEnd();
    }
    return startFailure(
        "Failover Dashboard exited unexpectedly with exit code " + child.exitCode());
  }

  private synchronized boolean restart() {
    if (!stopRequested) {
      start();
    }
    return !stopRequested;
  }

  /** Its process id. */
  public long pid() {
    return requireRunning().pid();
  }

  /** Stops it in order, or kills it when it takes too long; does nothing when it does not run. */
  public synchronized void stop() {
    stopRequested = true;
    ChildProcess child = process;
    if (child == null || !child.isAlive()) {
      return;
    }
    child.signal(Signal.TERM);
    if (child.awaitExit(STOP_TIMEOUT)) {
      files.recordCachedBuild();
    } else {
      child.killTree();
    }
  }

  /** Ends it at once. */
  public void kill() {
    ChildProcess child = process;
    if (child != null) {
      child.killTree();
    }
  }

  @Override
  public void close() {
    stop();
  }

  private List<String> launchCommand() {
    Path libertyHome = settings.home();
    List<String> command = new ArrayList<>();
    command.add(Path.of(System.getProperty("java.home"), "bin", "java").toString());
    command.add("-javaagent:" + libertyHome.resolve("bin/tools/ws-javaagent.jar"));
    command.add("-Djava.awt.headless=true");
    command.add("-Djdk.attach.allowAttachSelf=true");
    command.add("@" + libertyHome.resolve("lib/platform/java/java24.options"));
    command.add("@" + settings.serverDirectory().resolve("jvm.options"));
    command.add(
        "-Djava.security.properties=" + settings.serverDirectory().resolve("name-cache.security"));
    if (isFleetSmall()) {
      command.add("@" + settings.serverDirectory().resolve("small-fleet.options"));
    }
    String heap = settings.environment().getOrDefault("FAILOVER_HEAP_MEGABYTES", "").strip();
    if (!heap.isEmpty()) {
      command.add("-Xmx" + heap + "m");
    }
    command.addAll(settings.jvmOptions());
    command.add("-jar");
    command.add(libertyHome.resolve("bin/tools/ws-server.jar").toString());
    command.add(LibertySettings.SERVER_NAME);
    return command;
  }

  /** Assumes a large fleet if the size is unknown. */
  private boolean isFleetSmall() {
    String tuningMode = settings.environment().getOrDefault(TUNING_VARIABLE, "").strip();
    return tuningMode.isEmpty() ? Files.exists(smallFleet()) : tuningMode.equalsIgnoreCase("small");
  }

  /** The file that the application's {@code FleetSizeMarker} keeps while it watches few servers. */
  public Path smallFleet() {
    return settings.serverOutput().resolve("small-fleet");
  }

  /** Before a start with a control database that is new. */
  void markFleetSmall() {
    try {
      Files.createDirectories(settings.serverOutput());
      Files.writeString(smallFleet(), "");
    } catch (IOException e) {
      throw new EmbeddedServerException("Cannot start Liberty: " + e.getMessage(), e);
    }
  }

  private Map<String, String> environment() {
    Map<String, String> environment = new HashMap<>(settings.environment());
    environment.putAll(ControlDatabaseHosts.libertyVariables(settings.environment()));
    // It is part of an element's ID in http.xml.
    environment.computeIfPresent(
        Setting.HTTP_KEEP_ALIVE.variable(), (_, value) -> value.strip().toLowerCase(Locale.ROOT));
    environment.put("WLP_USER_DIR", settings.userDirectory().toString());
    environment.put("WLP_OUTPUT_DIR", settings.outputDirectory().toString());
    environment.put("FAILOVER_HTTP_PORT", Integer.toString(settings.httpPort()));
    environment.put("FAILOVER_HTTPS_PORT", Integer.toString(settings.httpsPort()));
    // MicroProfile JWT fetches the token signing keys from the server itself.
    environment.put("JWKS_HOST", uri().getHost());
    return environment;
  }

  /** Each is free before the other is opened, and Liberty goes on with the first alone. */
  private static void refuseSamePort(Map<String, String> variables, int httpPort, int httpsPort) {
    String httpHost = bindHost("http", variables);
    String httpsHost = bindHost("https", variables);
    boolean distinctHosts =
        !httpHost.equals(httpsHost)
            && !WILDCARD_HOST_PATTERN.matcher(httpHost).matches()
            && !WILDCARD_HOST_PATTERN.matcher(httpsHost).matches();
    if (httpPort == httpsPort && !distinctHosts) {
      throw new EmbeddedServerException(
          "FAILOVER_HTTP_PORT and FAILOVER_HTTPS_PORT are both %d: give one of them another port."
              .formatted(httpPort));
    }
  }

  private static void requireFreePort(String host, int port, String variable) {
    String bindError = bindError(host, port);
    // See strangeAddress.
    if (bindError.isEmpty() || !bindError(host, 0).isEmpty()) {
      return;
    }
    if (bindError.equals(PERMISSION_DENIED)) {
      throw new EmbeddedServerException(
          "%s is %d, which only root may open. Choose port 1024 or higher, or set AmbientCapabilities=CAP_NET_BIND_SERVICE for the service (docs/getting-started/installation.md)."
              .formatted(variable, port));
    }
    throw new EmbeddedServerException(PortOwner.inUseMessage(port, variable));
  }

  /** Returns the bind error, or an empty string if the address is available. */
  private static String bindError(String host, int port) {
    boolean wildcardHost = WILDCARD_HOST_PATTERN.matcher(host).matches();
    try {
      PortAllocator.checkFree(
          wildcardHost ? new InetSocketAddress(port) : new InetSocketAddress(host, port));
      return "";
    } catch (IOException e) {
      return String.valueOf(e.getMessage());
    }
  }

  private ChildProcess requireRunning() {
    ChildProcess child = process;
    if (child == null || !child.isAlive()) {
      throw new IllegalStateException("Liberty is not running");
    }
    return child;
  }

  private String logTail() {
    ChildProcess child = process;
    return child == null ? "" : child.logTail();
  }

  private EmbeddedServerException startFailure(String summary) {
    String tail = logTail();
    if (tail.contains("No space left on device")) {
      return diskFullError(summary);
    }
    return new EmbeddedServerException(summary + ". The end of " + log() + ":\n" + tail);
  }

  private EmbeddedServerException diskFullError(String summary) {
    return new EmbeddedServerException(
        "%s: the disk that holds %s is full. Free about 1 GB and try again."
            .formatted(summary, settings.outputDirectory()));
  }
}
