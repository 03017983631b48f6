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
import org.failoverdashboard.regions.api.network.HostPort;
import org.failoverdashboard.regions.api.time.Time;
import org.failoverdashboard.web.ldap.LdapSettings.Secrecy;
import org.jspecify.annotations.Nullable;

/**
 * The servers of one directory, each at all addresses of its name. Whichever fails is asked last
 * from then on, so that people wait for it once.
 */
final class LdapServers {
  private static final int CONNECT_MS = 3_000;
  private static final int IN_ALL_MS = 6_000;
  private static final long ANSWER_MS = 5_000;

  private final LdapSettings settings;
  private final SSLSocketFactory trusting;
  private final Time time;

  /** Servers and addresses, the latest last. */
  private final List<Object> failed = new ArrayList<>();

  /** A connection, and where it leads. */
  record Line(LDAPConnection connection, HostPort server, InetSocketAddress address) {}

  LdapServers(LdapSettings settings, SSLSocketFactory trusting, Time time) {
    this.settings = settings;
    this.trusting = trusting;
    this.time = time;
  }

  /**
   * @throws LDAPException with what is wrong with each, when none answers
   */
  Line connect() throws LDAPException {
    long begun = time.nanoTime();
    List<String> reasons = new ArrayList<>();
    for (HostPort server : failedLast(settings.servers())) {
      if (left(begun, reasons) <= 0) {
        reasons.add(server + ": not asked, because the others took too long");
        continue;
      }
      for (InetSocketAddress address : failedLast(addresses(server, reasons))) {
        int left = left(begun, reasons);
        if (left > 0) {
          try {
            return new Line(connected(server, address, left), server, address);
          } catch (LDAPException failure) {
            failed(server, address);
            reasons.add(server + ": " + failure.getMessage());
          }
        }
      }
    }
    throw new LDAPException(ResultCode.CONNECT_ERROR, String.join("; ", reasons));
  }

  /** For the next one; the first has its time however long its name took to be found. */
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
      reasons.add(server + ": no address is known for that name");
      return List.of();
    }
  }

  private LDAPConnection connected(HostPort server, InetSocketAddress address, int limit)
      throws LDAPException {
    LDAPConnectionOptions options = new LDAPConnectionOptions();
    options.setConnectTimeoutMillis(limit);
    options.setResponseTimeoutMillis(ANSWER_MS);
    options.setFollowReferrals(false);
    // The library by itself takes a certificate of any other host.
    options.setSSLSocketVerifier(new HostNameSSLSocketVerifier(true));
    LDAPConnection connection =
        new LDAPConnection(
            new LdapSockets(
                settings.secrecy() == Secrecy.TLS ? trusting : null, server.host(), limit),
            options);
    try {
      connection.connect(server.host(), address.getAddress(), server.port(), 2 * limit);
      if (settings.secrecy() == Secrecy.START_TLS) {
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

  /** Did not answer, or not as it should. */
  synchronized void failed(Object... who) {
    failed.removeAll(List.of(who));
    failed.addAll(List.of(who));
  }

  /**
   * Connects to a server that may be stopped in its tracks: its machine still takes connections,
   * and the library would wait for ever for the first word of TLS.
   */
  private static final class LdapSockets extends SocketFactory {
    private final @Nullable SSLSocketFactory tls;
    private final String host;
    private final int limit;

    /**
     * @param tls null where nothing is encrypted from the beginning
     * @param host whose certificate is asked for
     * @param limit in milliseconds, for the connection and again for each answer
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
