package org.failoverdashboard.web.ldap;

import com.unboundid.ldap.sdk.LDAPConnection;
import com.unboundid.ldap.sdk.LDAPConnectionOptions;
import com.unboundid.ldap.sdk.LDAPException;
import com.unboundid.ldap.sdk.ResultCode;
import com.unboundid.ldap.sdk.StartTLSPostConnectProcessor;
import com.unboundid.util.ssl.HostNameSSLSocketVerifier;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.Socket;
import java.net.UnknownHostException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.stream.Stream;
import javax.net.SocketFactory;
import javax.net.ssl.SSLSocketFactory;
import org.failoverdashboard.common.network.HostPort;
import org.failoverdashboard.common.time.Time;
import org.failoverdashboard.web.ldap.LdapSettings.LdapTlsMode;
import org.jspecify.annotations.Nullable;

/**
 * Connects to the first available LDAP server, trying every address of each host name. A server
 * that fails is tried last afterwards, so it delays only one sign-in.
 */
final class LdapConnector {
  private static final int CONNECT_TIMEOUT_MS = 3_000;
  private static final int TOTAL_TIMEOUT_MS = 6_000;
  private static final long RESPONSE_TIMEOUT_MS = 5_000;

  private final LdapSettings settings;
  private final SSLSocketFactory socketFactory;
  private final Time time;

  /** Failed servers and addresses, the most recent last. */
  private final List<Object> failedEndpoints = new ArrayList<>();

  /** A connection with its server and address. */
  record OpenLdapConnection(
      LDAPConnection connection, HostPort server, InetSocketAddress address) {}

  LdapConnector(LdapSettings settings, SSLSocketFactory socketFactory, Time time) {
    this.settings = settings;
    this.socketFactory = socketFactory;
    this.time = time;
  }

  /**
   * @throws LDAPException with each server's error, if none responds
   */
  OpenLdapConnection connect() throws LDAPException {
    long startNanos = time.nanoTime();
    List<String> errors = new ArrayList<>();
    for (HostPort server : sortFailedLast(settings.servers())) {
      if (remainingMillis(startNanos, errors) <= 0) {
        errors.add(server + ": not tried, because the other servers took too long");
        continue;
      }
      for (InetSocketAddress address : sortFailedLast(resolveAddresses(server, errors))) {
        int left = remainingMillis(startNanos, errors);
        if (left > 0) {
          try {
            return new OpenLdapConnection(openConnection(server, address, left), server, address);
          } catch (LDAPException failure) {
            markFailed(server, address);
            errors.add(server + ": " + failure.getMessage());
          }
        }
      }
    }
    throw new LDAPException(ResultCode.CONNECT_ERROR, String.join("; ", errors));
  }

  /**
   * Returns the timeout for the next attempt. The first gets the full timeout, even after a slow
   * DNS lookup.
   */
  private int remainingMillis(long startNanos, List<String> errors) {
    long elapsedMillis = Duration.ofNanos(time.nanoTime() - startNanos).toMillis();
    return errors.isEmpty()
        ? CONNECT_TIMEOUT_MS
        : (int) Math.min(CONNECT_TIMEOUT_MS, TOTAL_TIMEOUT_MS - elapsedMillis);
  }

  private List<InetSocketAddress> resolveAddresses(HostPort server, List<String> errors) {
    try {
      return Stream.of(InetAddress.getAllByName(server.host()))
          .map(address -> new InetSocketAddress(address, server.port()))
          .toList();
    } catch (UnknownHostException unresolved) {
      markFailed(server);
      errors.add(server + ": cannot resolve the host name");
      return List.of();
    }
  }

  private LDAPConnection openConnection(HostPort server, InetSocketAddress address, int limit)
      throws LDAPException {
    LDAPConnectionOptions options = new LDAPConnectionOptions();
    options.setConnectTimeoutMillis(limit);
    options.setResponseTimeoutMillis(RESPONSE_TIMEOUT_MS);
    options.setFollowReferrals(false);
    // By default the library does not verify the host name.
    options.setSSLSocketVerifier(new HostNameSSLSocketVerifier(true));
    LDAPConnection connection =
        new LDAPConnection(
            new LdapSockets(
                settings.secrecy() == LdapTlsMode.TLS ? socketFactory : null, server.host(), limit),
            options);
    try {
      connection.connect(server.host(), address.getAddress(), server.port(), 2 * limit);
      if (settings.secrecy() == LdapTlsMode.START_TLS) {
        new StartTLSPostConnectProcessor(socketFactory)
            .processPreAuthenticatedConnection(connection);
      }
      return connection;
    } catch (LDAPException failure) {
      connection.close();
      throw failure;
    }
  }

  private synchronized <T> List<T> sortFailedLast(List<T> endpoints) {
    return endpoints.stream().sorted(Comparator.comparingInt(failedEndpoints::indexOf)).toList();
  }

  /** Moves servers or addresses to the end of the connection order. */
  synchronized void markFailed(Object... endpoints) {
    failedEndpoints.removeAll(List.of(endpoints));
    failedEndpoints.addAll(List.of(endpoints));
  }

  /**
   * Creates sockets with a read timeout. A frozen server still accepts connections, and the library
   * would wait forever for its TLS handshake.
   */
  private static final class LdapSockets extends SocketFactory {
    private final @Nullable SSLSocketFactory tlsFactory;
    private final String host;
    private final int limit;

    /**
     * @param tlsFactory null for plain LDAP and StartTLS
     * @param host the host name for the TLS handshake
     * @param limit the connect and read timeout in milliseconds
     */
    LdapSockets(@Nullable SSLSocketFactory tlsFactory, String host, int limit) {
      this.tlsFactory = tlsFactory;
      this.host = host;
      this.limit = limit;
    }

    @Override
    public Socket createSocket(InetAddress address, int port) throws IOException {
      Socket socket = new Socket();
      try {
        socket.connect(new InetSocketAddress(address, port), limit);
        socket.setSoTimeout(limit);
        return tlsFactory == null ? socket : tlsFactory.createSocket(socket, host, port, true);
      } catch (IOException failure) {
        socket.close();
        throw failure;
      }
    }

    @Override
    public Socket createSocket(InetAddress address, int port, InetAddress from, int localPort) {
      throw new UnsupportedOperationException();
    }

    @Override
    public Socket createSocket(String name, int port) {
      throw new UnsupportedOperationException();
    }

    @Override
    public Socket createSocket(String name, int port, InetAddress from, int localPort) {
      throw new UnsupportedOperationException();
    }
  }
}
