package org.failoverdashboard.web.elsewhere;

import java.io.IOException;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.net.http.HttpResponse.BodyHandlers;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.failoverdashboard.embedded.ChildProcess;
import org.failoverdashboard.embedded.PortAllocator;
import org.failoverdashboard.embedded.ProcessUser;
import org.failoverdashboard.fixtures.TempDirectories;
import org.failoverdashboard.web.Programs;
import org.failoverdashboard.web.system.RunningSystem;
import org.jboss.shrinkwrap.api.ShrinkWrap;
import org.jboss.shrinkwrap.api.asset.StringAsset;
import org.jboss.shrinkwrap.api.exporter.ZipExporter;
import org.jboss.shrinkwrap.api.spec.WebArchive;

/**
 * A second Liberty with the same application twice: {@code ours} is for the audience of our tokens,
 * {@code theirs} for another one. Tokens are verified by MicroProfile JWT alone.
 */
public final class OtherServer implements AutoCloseable {
  public static final String OURS = "ours";
  public static final String THEIRS = "theirs";

  private static final String NAME = "elsewhere";
  private static final String CONFIGURATION =
      """
      <server>
        <featureManager>
          <feature>restfulWS-4.0</feature>
          <feature>mpJwt-2.1</feature>
        </featureManager>
        <httpEndpoint id="defaultHttpEndpoint" host="127.0.0.1" httpPort="%d" httpsPort="-1"/>
        <keyStore id="defaultKeyStore" password="only for this test"/>
        <ltpa keysPassword="only for this test"/>
        <webApplication location="ours.war" contextRoot="/ours"/>
        <webApplication location="theirs.war" contextRoot="/theirs"/>
      </server>
      """;
  private static final String VERIFYING =
      """
      mp.jwt.verify.issuer=failover-dashboard
      mp.jwt.verify.audiences=%s
      mp.jwt.verify.publickey.algorithm=ES256
      mp.jwt.verify.publickey.location=%s
      """;

  /** One question must not outlast the wait for the server to come up. */
  private static final Duration ANSWER = Duration.ofSeconds(10);

  private final HttpClient http =
      HttpClient.newBuilder().version(HttpClient.Version.HTTP_1_1).connectTimeout(ANSWER).build();
  private final Path directory;
  private final ChildProcess process;
  private final URI base;

  private OtherServer(Path directory, ChildProcess process, URI base) {
    this.directory = directory;
    this.process = process;
    this.base = base;
  }

  /**
   * Returns when both applications ask who calls.
   *
   * @param keys where the public keys of our tokens are
   */
  public static OtherServer start(RunningSystem system, URI keys) throws IOException {
    Path directory = system.directory(NAME);
    Path apps = Files.createDirectories(directory.resolve("servers").resolve(NAME).resolve("apps"));
    int port = PortAllocator.shared().next();
    Files.writeString(apps.resolveSibling("server.xml"), CONFIGURATION.formatted(port));
    deploy(apps.resolve("ours.war"), VERIFYING.formatted("failover-dashboard", keys));
    deploy(apps.resolve("theirs.war"), VERIFYING.formatted("another-program", keys));
    URI base = URI.create("http://127.0.0.1:" + port);
    OtherServer server = new OtherServer(directory, launch(directory), base);
    try {
      system.await("the other server's applications", server::asksWho);
      return server;
    } catch (AssertionError late) {
      String said = server.process.logTail();
      server.close();
      throw new AssertionError(said, late);
    }
  }

  private static void deploy(Path file, String settings) {
    ShrinkWrap.create(WebArchive.class)
        .addClasses(OrdersApplication.class, OrdersResource.class)
        .addAsResource(new StringAsset(settings), "META-INF/microprofile-config.properties")
        .as(ZipExporter.class)
        .exportTo(file.toFile(), true);
  }

  /** As the program's own server is started, see {@code LibertyServer}. */
  private static ChildProcess launch(Path directory) throws IOException {
    Path home = Programs.REPOSITORY.resolve("webapp/target/wlp");
    List<String> command =
        List.of(
            Path.of(System.getProperty("java.home"), "bin", "java").toString(),
            "-javaagent:" + home.resolve("bin/tools/ws-javaagent.jar"),
            "-Djdk.attach.allowAttachSelf=true",
            "@" + home.resolve("lib/platform/java/java24.options"),
            "-XX:TieredStopAtLevel=1",
            "-Xmx256m",
            "-jar",
            home.resolve("bin/tools/ws-server.jar").toString(),
            NAME);
    Map<String, String> environment =
        Map.of(
            "WLP_USER_DIR", directory.toString(),
            "WLP_OUTPUT_DIR", directory.resolve("output").toString());
    return ChildProcess.start(
        new ProcessUser.CurrentOsUser(),
        command,
        environment,
        directory,
        directory.resolve("liberty.log"));
  }

  private Optional<OtherServer> asksWho() {
    boolean both = asksWho(OURS) && asksWho(THEIRS);
    return both ? Optional.of(this) : Optional.empty();
  }

  /** By a token: before its security has come up it asks for a password. */
  private boolean asksWho(String application) {
    try {
      HttpResponse<String> answer = get(application, "seen", "");
      return answer.statusCode() == 401
          && answer.headers().firstValue("WWW-Authenticate").orElse("").startsWith("Bearer");
    } catch (IOException notYet) {
      return false;
    }
  }

  /** Asks one of the applications as whoever has that token. */
  public HttpResponse<String> get(String application, String path, String token)
      throws IOException {
    HttpRequest.Builder request =
        HttpRequest.newBuilder(base.resolve("/" + application + "/" + path)).timeout(ANSWER);
    if (!token.isEmpty()) {
      request.header("Authorization", "Bearer " + token);
    }
    try {
      return http.send(request.build(), BodyHandlers.ofString());
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
      throw new IOException(e);
    }
  }

  /**
   * Its logs go with it: Liberty writes a token that it refuses into them, and they are not ours.
   */
  @Override
  public void close() {
    process.killTree();
    TempDirectories.delete(directory);
  }
}
