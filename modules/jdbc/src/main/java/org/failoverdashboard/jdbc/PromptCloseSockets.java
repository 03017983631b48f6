package org.failoverdashboard.jdbc;

import java.io.IOException;
import java.net.InetAddress;
import java.net.Socket;
import javax.net.SocketFactory;

/**
 * Sockets for the driver whose TLS layer closes without waiting for the server. The JDK otherwise
 * reads once more before it closes ({@code SSLSocketInputRecord.deplete}), which doubles every
 * timeout on an unresponsive server.
 */
public class PromptCloseSockets extends SocketFactory {
  private static final ScopedValue<Socket> CONNECTED = ScopedValue.newInstance();

  /** Makes the driver use this connected socket for the one connection that the action opens. */
  public static <T, X extends Throwable> T using(Socket socket, ScopedValue.CallableOp<T, X> action)
      throws X {
    return ScopedValue.where(CONNECTED, socket).call(action);
  }

  @Override
  public Socket createSocket() {
    if (CONNECTED.isBound()) {
      return CONNECTED.get();
    }

    return new Socket() {
      /** Only the TLS layer calls this, as its first step of closing. */
      @Override
      public void shutdownOutput() throws IOException {
        setSoTimeout(1);
        super.shutdownOutput();
      }
    };
  }

  @Override
  public Socket createSocket(String host, int port) {
    throw unsupportedException();
  }

  @Override
  public Socket createSocket(InetAddress host, int port) {
    throw unsupportedException();
  }

  @Override
  public Socket createSocket(String host, int port, InetAddress localAddress, int localPort) {
    throw unsupportedException();
  }

  @Override
  public Socket createSocket(InetAddress host, int port, InetAddress localAddress, int localPort) {
    throw unsupportedException();
  }

  private static UnsupportedOperationException unsupportedException() {
    return new UnsupportedOperationException("The driver creates only unconnected sockets.");
  }
}
