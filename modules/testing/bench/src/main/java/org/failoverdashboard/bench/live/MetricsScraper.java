package org.failoverdashboard.bench.live;

import java.io.IOException;
import java.net.URI;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.charset.StandardCharsets;
import java.security.GeneralSecurityException;
import java.security.SecureRandom;
import java.security.cert.X509Certificate;
import java.time.Duration;
import java.util.Base64;
import javax.net.ssl.SSLContext;
import javax.net.ssl.TrustManager;
import javax.net.ssl.X509TrustManager;
import org.failoverdashboard.common.network.BoundedHttpClient;
import org.failoverdashboard.embedded.DashboardServer;
import org.failoverdashboard.launcher.LauncherException;

/** Scrapes the Prometheus metrics of Failover Dashboard. */
final class MetricsScraper {
  private final URI metricsUri;
  private final String authorization;

  private MetricsScraper(URI metricsUri, String authorization) {
    this.metricsUri = metricsUri;
    this.authorization = authorization;
  }

  static MetricsScraper of(DashboardServer dashboardServer) {
    byte[] credentials =
        ("metrics:" + dashboardServer.metricsPassword()).getBytes(StandardCharsets.UTF_8);
    return new MetricsScraper(
        URI.create("https://127.0.0.1:" + dashboardServer.httpsPort() + "/metrics"),
        "Basic " + Base64.getEncoder().encodeToString(credentials));
  }

  /** The sum of a metric over all its labels; 0 when it is not there. */
  double metricSum(String name) {
    return scrape()
        .lines()
        .filter(line -> line.startsWith(name + "{") || line.startsWith(name + " "))
        .mapToDouble(line -> Double.parseDouble(line.substring(line.lastIndexOf(' ') + 1)))
        .sum();
  }

  private String scrape() {
    try (BoundedHttpClient http = BoundedHttpClient.create(trustAllContext(), null)) {
      HttpResponse<String> response =
          http.send(
              HttpRequest.newBuilder(metricsUri)
                  .timeout(Duration.ofMinutes(1))
                  .header("Authorization", authorization)
                  .build());
      if (response.statusCode() != 200) {
        throw new LauncherException(metricsUri + " returned " + response.statusCode());
      }
      return response.body();
    } catch (IOException | GeneralSecurityException e) {
      throw new LauncherException("Cannot read " + metricsUri + ": " + e, e);
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
      throw new LauncherException("Interrupted while reading metrics", e);
    }
  }

  /** Failover Dashboard signed its certificate itself a minute ago, on this machine. */
  private static SSLContext trustAllContext() throws GeneralSecurityException {
    X509TrustManager trustAll =
        new X509TrustManager() {
          @Override
          public void checkClientTrusted(X509Certificate[] chain, String type) {}

          @Override
          public void checkServerTrusted(X509Certificate[] chain, String type) {}

          @Override
          public X509Certificate[] getAcceptedIssuers() {
            return new X509Certificate[0];
          }
        };
    SSLContext context = SSLContext.getInstance("TLS");
    context.init(null, new TrustManager[] {trustAll}, new SecureRandom());
    return context;
  }
}
