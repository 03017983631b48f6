package org.failoverdashboard.common.network;

import java.io.DataInputStream;
import java.io.DataOutputStream;
import java.io.IOException;
import java.net.UnixDomainSocketAddress;
import java.nio.channels.Channels;
import java.nio.channels.SocketChannel;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;

/** Exchanges messages over Unix-domain sockets, whose file permissions decide who may connect. */
public final class UnixSockets {
  /** Linux allows 107 bytes, and macOS 103. */
  private static final int MAX_PATH_BYTES = 100;

  /** Binds or connects a socket. */
  @FunctionalInterface
  public interface AddressConsumer {
    void accept(UnixDomainSocketAddress address) throws IOException;
  }

  private UnixSockets() {}

  /** Provides the address of a socket file. A temporary link shortens a path that is too long. */
  public static void withAddress(Path file, AddressConsumer action) throws IOException {
    if (file.toString().getBytes(StandardCharsets.UTF_8).length <= MAX_PATH_BYTES) {
      action.accept(UnixDomainSocketAddress.of(file));
      return;
    }
    Path directory = Files.createTempDirectory(Path.of("/tmp"), "failover");
    Path link = directory.resolve("link");
    try {
      Files.createSymbolicLink(link, file.toAbsolutePath().resolveSibling("."));
      action.accept(UnixDomainSocketAddress.of(link.resolve(file.getFileName())));
    } finally {
      Files.deleteIfExists(link);
      Files.delete(directory);
    }
  }

  /** Sends a message of up to 64 kB. */
  public static void send(SocketChannel channel, String message) throws IOException {
    new DataOutputStream(Channels.newOutputStream(channel)).writeUTF(message);
  }

  public static String receive(SocketChannel channel) throws IOException {
    return new DataInputStream(Channels.newInputStream(channel)).readUTF();
  }
}
