package org.failoverdashboard.web.remote;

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
import org.failoverdashboard.fixtures.deployment.Commands;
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
  public static final String SAME_AUDIENCE_APP = "ours";
  public static final String OTHER_AUDIENCE_APP = "theirs";

  private static final String NAME = "elsewhere";
  private static final String SERVER_XML =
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
  private static final String JWT_PROPERTIES =
      """
      mp.jwt.verify.issuer=failover-dashboard
      mp.jwt.verify.audiences=%s
      mp.jwt.verify.publickey.algorithm=ES256
      mp.jwt.verify.publickey.location=%s
      """;

  /** One question must not outlast the wait for the server to come up. */
  private static final Duration RESPONSE_TIMEOUT = Duration.ofSeconds(10);

  private final HttpClient http =
      HttpClient.newBuilder()
          .version(HttpClient.Version.HTTP_1_1)
          .connectTimeout(RESPONSE_TIMEOUT)
          .build();
  private final Path directory;
  private final ChildProcess process;
  private final URI baseUri;

  private OtherServer(Path directory, ChildProcess process, URI baseUri) {
    this.directory = directory;
    this.process = process;
    this.baseUri = baseUri;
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
    Files.writeString(apps.resolveSibling("server.xml"), SERVER_XML.formatted(port));
    deploy(apps.resolve("ours.war"), JWT_PROPERTIES.formatted("failover-dashboard", keys));
    deploy(apps.resolve("theirs.war"), JWT_PROPERTIES.formatted("another-program", keys));
    URI baseUri = URI.create("http://127.0.0.1:" + port);
    OtherServer server = new OtherServer(directory, launch(directory), baseUri);
    try {
      system.await("the other server's applications", server::checkAuthRequired);
      return server;
    } catch (AssertionError timeout) {
      String logTail = server.process.logTail();
      server.close();
      throw new AssertionError(logTail, timeout);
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
    Path libertyHome = Programs.REPOSITORY.resolve("webapp/target/wlp");
    List<String> command =
        Commands.java(
            "-javaagent:" + libertyHome.resolve("bin/tools/ws-javaagent.jar"),
            "-Djdk.attach.allowAttachSelf=true",
            "@" + libertyHome.resolve("lib/platform/java/java24.options"),
            "-Xmx256m",
            "-jar",
            libertyHome.resolve("bin/tools/ws-server.jar").toString(),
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

  private Optional<OtherServer> checkAuthRequired() {
    boolean bothReady =
        checkAuthRequired(SAME_AUDIENCE_APP) && checkAuthRequired(OTHER_AUDIENCE_APP);
    return bothReady ? Optional.of(this) : Optional.empty();
  }

  /** By a token: before its security has come up it asks for a password. */
  private boolean checkAuthRequired(String application) {
    try {
      HttpResponse<String> response = get(application, "seen", "");
      return response.statusCode() == 401
          && response.headers().firstValue("WWW-Authenticate").orElse("").startsWith("Bearer");
    } catch (IOException notReady) {
      return false;
    }
  }

  /** Sends a request with this token to one of the applications. */
  public HttpResponse<String> get(String application, String path, String token)
      throws IOException {
    HttpRequest.Builder request =
        HttpRequest.newBuilder(baseUri.resolve("/" + application + "/" + path))
            .timeout(RESPONSE_TIMEOUT);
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
