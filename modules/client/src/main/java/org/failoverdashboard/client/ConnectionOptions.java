package org.failoverdashboard.client;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.io.IOException;
import java.io.InputStream;
import java.net.URI;
import java.net.URISyntaxException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.SecureRandom;
import java.util.Base64;
import java.util.Objects;
import java.util.Optional;
import javax.net.ssl.SSLSocketFactory;
import org.failoverdashboard.common.network.TrustedCertificates;
import org.failoverdashboard.common.text.UnicodeText;
import org.failoverdashboard.common.time.UuidV7;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Option;

/**
 * Selects the server and the credentials. Secrets are never options, because other users can see
 * those.
 */
final class ConnectionOptions {
  private static final int MAX_KEY_BYTES = 4096;

  @Option(
      names = "--url",
      paramLabel = "URL",
      order = 90,
      description = "The server (FAILOVER_URL). Default: the local instance.")
  @Nullable String url;

  @Option(
      names = "--key-file",
      paramLabel = "FILE",
      order = 91,
      description = "A file with the API key (FAILOVER_API_KEY_FILE). Or set FAILOVER_API_KEY.")
  @Nullable Path keyFile;

  @Option(
      names = "--ca-file",
      paramLabel = "FILE",
      order = 92,
      description = "Trust only these PEM certificates (FAILOVER_CA_FILE).")
  @Nullable Path caFile;

  /** Applied by the launcher when it loads the settings. */
  @Option(
      names = "--data",
      paramLabel = "DIR",
      order = 93,
      description = "The data directory of the local instance.")
  @Nullable Path data;

  /** Cached, because the key file may be a pipe. */
  private @Nullable String authorization;

  ApiClient connect(ClientEnvironment environment) {
    Optional<URI> remoteUrl =
        environment.resolve(url, "FAILOVER_URL").map(ConnectionOptions::parseUrl);
    return new ApiClient(
        remoteUrl.orElse(environment.localUrl()),
        () -> {
          if (authorization == null) {
            authorization = authorizationHeader(environment, remoteUrl);
          }
          return authorization;
        },
        environment
            .resolve(Objects.toString(caFile, null), "FAILOVER_CA_FILE")
            .map(ConnectionOptions::createSocketFactory)
            .orElse(null),
        () -> new UuidV7(environment.time(), new SecureRandom()).next());
  }

  private static URI parseUrl(String text) {
    try {
      URI uri = new URI(text.strip());
      if (uri.toString().matches("https?://[^@?#]+")
          && uri.getHost() != null
          && uri.getPort() <= 65_535) {
        return uri;
      }
    } catch (URISyntaxException e) {
      // Reported below, without the text, which may contain a password.
    }
    throw ClientException.usage(
        "The server URL must have the form https://HOST[:PORT], without a user or password.");
  }

  private String authorizationHeader(ClientEnvironment environment, Optional<URI> remoteUrl) {
    if (remoteUrl.filter(ConnectionOptions::isUnprotected).isPresent()) {
      throw ClientException.usage(
          "Plain HTTP would expose the API key to the network. Use an https:// URL (port 9443 by default).");
    }
    Optional<String> apiKey =
        environment
            .resolve(Objects.toString(keyFile, null), "FAILOVER_API_KEY_FILE")
            .map(ConnectionOptions::readKey)
            .or(() -> environment.resolve(null, "FAILOVER_API_KEY"))
            .map(String::strip);
    if (apiKey.isPresent()) {
      if (!apiKey.get().matches("\\p{Graph}+")) {
        throw ClientException.usage(
            "The API key is malformed. Its file or variable must contain only the key, which begins with fdk_.");
      }
      return "Bearer " + apiKey.get();
    }
    // The local admin password must not reach any other server.
    Optional<String> password =
        remoteUrl.isPresent() ? Optional.empty() : environment.localAdminPassword().get();
    return password
        .map(secret ->
            "Basic " + Base64.getEncoder().encodeToString(("admin:" + secret).getBytes(UTF_8)))
        .orElseThrow(() ->
            ClientException.usage(
                "No API key was given. Create one on the API keys page, and provide it with --key-file or FAILOVER_API_KEY."
                    + (remoteUrl.isPresent()
                        ? ""
                        : " The owner of the local instance can use --data DIR instead.")));
  }

  static boolean isUnprotected(URI uri) {
    return uri.getScheme().equals("http")
        && !uri.getHost().matches("(?i)localhost|127(\\.\\d+){3}|\\[::1]");
  }

  private static String readKey(String file) {
    try (InputStream in = Files.newInputStream(Path.of(file))) {
      return UnicodeText.decode(in.readNBytes(MAX_KEY_BYTES));
    } catch (IOException e) {
      throw ClientException.usage(
          file.startsWith("fdk_")
              ? "Specify the name of a file that contains the API key, not the key itself."
              : "Cannot read the API key from "
                  + file
                  + ". Check that the file exists and is readable.",
          e);
    }
  }

  private static SSLSocketFactory createSocketFactory(String file) {
    try {
      return TrustedCertificates.socketFactory(Optional.of(file));
    } catch (IOException e) {
      throw ClientException.usage(
          "Cannot load CA certificates from "
              + file
              + ". It must be a readable PEM file in ASCII, without a byte order mark.",
          e);
    }
  }
}
