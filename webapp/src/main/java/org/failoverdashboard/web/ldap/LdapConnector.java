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
  private static final int CONNECT_MS = 3_000;
  private static final int IN_ALL_MS = 6_000;
  private static final long ANSWER_MS = 5_000;

  private final LdapSettings settings;
  private final SSLSocketFactory trusting;
  private final Time time;

  /** Failed servers and addresses, the most recent last. */
  private final List<Object> failed = new ArrayList<>();

  /** A connection with its server and address. */
  record OpenLdapConnection(
      LDAPConnection connection, HostPort server, InetSocketAddress address) {}

  LdapConnector(LdapSettings settings, SSLSocketFactory trusting, Time time) {
    this.settings = settings;
    this.trusting = trusting;
    this.time = time;
  }

  /**
   * @throws LDAPException with each server's error, if none responds
   */
  OpenLdapConnection connect() throws LDAPException {
    long begun = time.nanoTime();
    List<String> reasons = new ArrayList<>();
    for (HostPort server : failedLast(settings.servers())) {
      if (left(begun, reasons) <= 0) {
        reasons.add(server + ": not tried, because the other servers took too long");
        continue;
      }
      for (InetSocketAddress address : failedLast(addresses(server, reasons))) {
        int left = left(begun, reasons);
        if (left > 0) {
          try {
            return new OpenLdapConnection(connected(server, address, left), server, address);
          } catch (LDAPException failure) {
            failed(server, address);
            reasons.add(server + ": " + failure.getMessage());
          }
        }
      }
    }
    throw new LDAPException(ResultCode.CONNECT_ERROR, String.join("; ", reasons));
  }

  /**
   * Returns the timeout for the next attempt. The first gets the full timeout, even after a slow
   * DNS lookup.
   */
  private int left(long begun, List<String> reasons) {
    long taken = Duration.ofNanos(time.nanoTime() - begun).toMillis();
    return reasons.isEmpty() ? CONNECT_MS : (int) Math.min(CONNECT_MS, IN_ALL_MS - taken);
  }

  private List<InetSocketAddress> addresses(HostPort server, List<String> reasons) {
    try {
      return Stream.of(InetAddress.getAllByName(server.host()))
          .map(address -> new InetSocketAddress(address, server.port()))
          .toList();
    } catch (UnknownHostException nowhere) {
      failed(server);
      reasons.add(server + ": cannot resolve the host name");
      return List.of();
    }
  }

  private LDAPConnection connected(HostPort server, InetSocketAddress address, int limit)
      throws LDAPException {
    LDAPConnectionOptions options = new LDAPConnectionOptions();
    options.setConnectTimeoutMillis(limit);
    options.setResponseTimeoutMillis(ANSWER_MS);
    options.setFollowReferrals(false);
    // By default the library does not verify the host name.
    options.setSSLSocketVerifier(new HostNameSSLSocketVerifier(true));
    LDAPConnection connection =
        new LDAPConnection(
            new LdapSockets(
                settings.secrecy() == LdapTlsMode.TLS ? trusting : null, server.host(), limit),
            options);
    try {
      connection.connect(server.host(), address.getAddress(), server.port(), 2 * limit);
      if (settings.secrecy() == LdapTlsMode.START_TLS) {
        new StartTLSPostConnectProcessor(trusting).processPreAuthenticatedConnection(connection);
      }
      return connection;
    } catch (LDAPException failure) {
      connection.close();
      throw failure;
    }
  }

  private synchronized <T> List<T> failedLast(List<T> all) {
    return all.stream().sorted(Comparator.comparingInt(failed::indexOf)).toList();
  }

  /** Moves servers or addresses to the end of the connection order. */
  synchronized void failed(Object... who) {
    failed.removeAll(List.of(who));
    failed.addAll(List.of(who));
  }

  /**
   * Creates sockets with a read timeout. A frozen server still accepts connections, and the library
   * would wait forever for its TLS handshake.
   */
  private static final class LdapSockets extends SocketFactory {
    private final @Nullable SSLSocketFactory tls;
    private final String host;
    private final int limit;

    /**
     * @param tls null for plain LDAP and StartTLS
     * @param host the host name for the TLS handshake
     * @param limit the connect and read timeout in milliseconds
     */
    LdapSockets(@Nullable SSLSocketFactory tls, String host, int limit) {
      this.tls = tls;
      this.host = host;
      this.limit = limit;
    }

    @Override
    public Socket createSocket(InetAddress address, int port) throws IOException {
      Socket socket = new Socket();
      try {
        socket.connect(new InetSocketAddress(address, port), limit);
        socket.setSoTimeout(limit);
        return tls == null ? socket : tls.createSocket(socket, host, port, true);
      } catch (IOException failure) {
        socket.close();
        throw failure;
      }
    }

    @Override
    public Socket createSocket(InetAddress address, int port, InetAddress from, int fromPort) {
      throw new UnsupportedOperationException();
    }

    @Override
    public Socket createSocket(String name, int port) {
      throw new UnsupportedOperationException();
    }

    @Override
    public Socket createSocket(String name, int port, InetAddress from, int fromPort) {
      throw new UnsupportedOperationException();
    }
  }
}
