package org.failoverdashboard.common.network;

import java.io.IOException;
import java.net.InetSocketAddress;
import java.net.Proxy;
import java.net.ProxySelector;
import java.net.SocketAddress;
import java.net.URI;
import java.net.URISyntaxException;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.nio.charset.StandardCharsets;
import java.util.Base64;
import java.util.List;
import java.util.Locale;
import java.util.function.Predicate;
import java.util.stream.Stream;
import javax.net.ssl.SSLContext;
import org.jspecify.annotations.Nullable;

/**
 * Prepares HTTP clients and requests for notification receivers, optionally through a proxy.
 *
 * <p>{@code HTTPS_PROXY} is not read: it is often set for other software, and would divert the
 * notifications for internal receivers.
 */
public final class OutboundHttp {
  /** Uses no proxy, unless the JVM is configured with one. */
  public static final OutboundHttp DEFAULT = new OutboundHttp(null, List.of());

  private static final String INVALID_PROXY_MESSAGE =
      "FAILOVER_ALERTS_PROXY must be http://HOST:PORT or http://USER:PASSWORD@HOST:PORT."
          + " Percent-encode special characters in the user and password.";

  private final @Nullable URI proxy;
  private final List<Predicate<String>> directHosts;

  private OutboundHttp(@Nullable URI proxy, List<Predicate<String>> directHosts) {
    this.proxy = proxy;
    this.directHosts = directHosts;
  }

  /**
   * @param proxy the proxy URL; blank for none
   * @param noProxy comma-separated domains, IP addresses and CIDR ranges to contact directly
   * @throws IllegalArgumentException if a value is invalid; the message omits the proxy's password
   */
  public static OutboundHttp parse(String proxy, String noProxy) {
    return new OutboundHttp(
        proxy.isBlank() ? null : parseProxy(proxy.strip()),
        Stream.of(noProxy.toLowerCase(Locale.ROOT).split(",", -1))
            .map(String::strip)
            .filter(entry -> !entry.isEmpty())
            .map(OutboundHttp::hostMatcher)
            .toList());
  }

  public BoundedHttpClient client(SSLContext tls) {
    return BoundedHttpClient.create(
        tls,
        proxy == null
            ? null
            : new Selector(InetSocketAddress.createUnresolved(proxy.getHost(), proxy.getPort())));
  }

  /** Starts a request that must be sent by a {@link #client}. */
  public HttpRequest.Builder request(URI receiver) {
    HttpRequest.Builder request = HttpRequest.newBuilder(receiver);
    if ("http".equalsIgnoreCase(receiver.getScheme())) {
      // Java would offer an upgrade to HTTP/2, and servers such as Uvicorn then drop the body.
      request.version(HttpClient.Version.HTTP_1_1);
    }
    if (proxy != null && proxy.getUserInfo() != null && usesProxy(receiver)) {
      // For HTTPS, Java sends this only with CONNECT, and only because jvm.options allows it.
      request.header(
          "Proxy-Authorization",
          "Basic "
              + Base64.getEncoder()
                  .encodeToString(proxy.getUserInfo().getBytes(StandardCharsets.UTF_8)));
    }
    return request;
  }

  public boolean usesProxy(URI receiver) {
    String host = String.valueOf(receiver.getHost()).toLowerCase(Locale.ROOT);
    return proxy != null && directHosts.stream().noneMatch(matcher -> matcher.test(host));
  }

  private static URI parseProxy(String text) {
    try {
      URI proxy = new URI(text);
      if ("http".equalsIgnoreCase(proxy.getScheme())
          && proxy.getPort() >= 1
          && proxy.getPort() <= 65_535
          && proxy.getPath().length() <= 1) {
        return proxy;
      }
    } catch (URISyntaxException _) {
      // Its message would quote the password.
    }
    throw new IllegalArgumentException(INVALID_PROXY_MESSAGE);
  }

  private static Predicate<String> hostMatcher(String entry) {
    String domain = entry.replaceFirst("^\\*?\\.", "");
    if (domain.matches("[\\w-]+(\\.[\\w-]+)*")) {
      return host -> host.equals(domain) || host.endsWith("." + domain);
    }
    try {
      // A single IPv4 address has matched above.
      CidrRange range = CidrRange.parse(entry.contains("/") ? entry : entry + "/128");
      return host -> isInRange(host, range);
    } catch (IllegalArgumentException e) {
      throw new IllegalArgumentException(
          "FAILOVER_ALERTS_NO_PROXY must list domains, IP addresses or CIDR ranges without ports,"
              + " but contains \""
              + entry
              + "\".",
          e);
    }
  }

  private static boolean isInRange(String host, CidrRange range) {
    try {
      return range.contains(host);
    } catch (IllegalArgumentException e) {
      return false;
    }
  }

  private final class Selector extends ProxySelector {
    private final InetSocketAddress address;

    Selector(InetSocketAddress address) {
      this.address = address;
    }

    @Override
    public List<Proxy> select(URI receiver) {
      return List.of(usesProxy(receiver) ? new Proxy(Proxy.Type.HTTP, address) : Proxy.NO_PROXY);
    }

    @Override
    public void connectFailed(URI receiver, SocketAddress failedAddress, IOException failure) {
      // There is no other proxy to try. The sender reports the failure.
    }
  }
}
