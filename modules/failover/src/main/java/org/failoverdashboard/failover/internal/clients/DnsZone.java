package org.failoverdashboard.failover.internal.clients;

import java.io.DataInputStream;
import java.io.IOException;
import java.net.Inet4Address;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.Socket;
import java.nio.ByteBuffer;
import java.util.Base64;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.failoverdashboard.regions.api.inventory.ClientRouting.Dns;
import org.jspecify.annotations.Nullable;
import org.xbill.DNS.AAAARecord;
import org.xbill.DNS.ARecord;
import org.xbill.DNS.DClass;
import org.xbill.DNS.Flags;
import org.xbill.DNS.Message;
import org.xbill.DNS.Name;
import org.xbill.DNS.Rcode;
import org.xbill.DNS.Record;
import org.xbill.DNS.Section;
import org.xbill.DNS.TSIG;
import org.xbill.DNS.TXTRecord;
import org.xbill.DNS.Type;
import org.xbill.DNS.Update;

/**
 * Reads and updates a cluster's records on its name server, with TSIG over TCP.
 *
 * <p>Every change replaces a TXT record and requires its previous value (RFC 2136, 2.4.2). The
 * server therefore rejects an update that is based on an outdated read.
 */
public final class DnsZone {
  private static final int TIMEOUT_MS = 2_000;
  private static final Pattern MARKER_PATTERN =
      Pattern.compile("cluster=(\\S+) term=(\\d{1,18}) version=(\\d{1,18})");

  /** The content of the TXT record. */
  public record Marker(String cluster, long term, long version) {}

  /**
   * The records on the server.
   *
   * @param marker null before the first update
   */
  public record Content(
      @Nullable Marker marker, Map<String, Set<InetAddress>> addresses, Set<Long> ttls) {}

  private final Dns dns;
  private final TSIG tsigKey;

  public DnsZone(Dns dns, String secret) throws IOException {
    this.dns = dns;
    try {
      this.tsigKey =
          new TSIG(
              toAbsoluteName(dns.algorithm()),
              toAbsoluteName(dns.keyName()),
              Base64.getDecoder().decode(secret));
    } catch (IllegalArgumentException e) {
      throw new IOException("the TSIG key is not valid Base64");
    }
  }

  String markerName() {
    return "_failover." + dns.primary();
  }

  public Content read() throws IOException {
    Marker marker = null;
    for (Record record : queryRecords(markerName(), Type.TXT)) {
      Matcher text = MARKER_PATTERN.matcher(String.join("", ((TXTRecord) record).getStrings()));
      if (text.matches()) {
        marker =
            new Marker(text.group(1), Long.parseLong(text.group(2)), Long.parseLong(text.group(3)));
      }
    }
    Map<String, Set<InetAddress>> addresses = new HashMap<>();
    Set<Long> ttls = new HashSet<>();
    for (String recordName : dns.names()) {
      Set<InetAddress> resolvedAddresses = new HashSet<>();
      for (int recordType : List.of(Type.A, Type.AAAA)) {
        for (Record record : queryRecords(recordName, recordType)) {
          resolvedAddresses.add(InetAddress.getByAddress(record.rdataToWireCanonical()));
          ttls.add(record.getTTL());
        }
      }
      addresses.put(recordName, resolvedAddresses);
    }
    return new Content(marker, addresses, ttls);
  }

  /** Replaces all records atomically, provided that the marker is still the expected one. */
  public void replace(
      @Nullable Marker expected, Marker next, Map<String, Set<InetAddress>> addresses)
      throws IOException {
    Update update = conditionalUpdate(expected);
    update.delete(toAbsoluteName(markerName()), Type.TXT);
    for (String recordName : addresses.keySet()) {
      update.delete(toAbsoluteName(recordName), Type.A);
      update.delete(toAbsoluteName(recordName), Type.AAAA);
    }
    addAndSend(update, next, addresses);
  }

  /** Adds the existing records again. This tests the update policy without changing the zone. */
  public void testUpdate(Marker marker, Map<String, Set<InetAddress>> addresses)
      throws IOException {
    addAndSend(conditionalUpdate(marker), marker, addresses);
  }

  private Update conditionalUpdate(@Nullable Marker expected) {
    Update update = new Update(toAbsoluteName(dns.zone()));
    if (expected == null) {
      update.absent(toAbsoluteName(markerName()), Type.TXT);
    } else {
      update.present(toTxtRecord(expected, 0));
    }
    return update;
  }

  private void addAndSend(Update update, Marker marker, Map<String, Set<InetAddress>> addresses)
      throws IOException {
    update.add(toTxtRecord(marker, dns.ttl()));
    addresses.forEach((name, nameAddresses) ->
        nameAddresses.forEach(address ->
            update.add(
                address instanceof Inet4Address
                    ? new ARecord(toAbsoluteName(name), DClass.IN, dns.ttl(), address)
                    : new AAAARecord(toAbsoluteName(name), DClass.IN, dns.ttl(), address))));
    int code = exchange(update).getRcode();
    if (code != Rcode.NOERROR) {
      throw new IOException("the name server rejected the update with " + Rcode.string(code));
    }
  }

  private TXTRecord toTxtRecord(Marker marker, int ttl) {
    return new TXTRecord(
        toAbsoluteName(markerName()),
        DClass.IN,
        ttl,
        "cluster=" + marker.cluster() + " term=" + marker.term() + " version=" + marker.version());
  }

  private List<Record> queryRecords(String name, int type) throws IOException {
    Message response =
        exchange(Message.newQuery(Record.newRecord(toAbsoluteName(name), type, DClass.IN)));
    if (!response.getHeader().getFlag(Flags.AA)) {
      throw new IOException(
          "the name server is not authoritative for "
              + name
              + " ("
              + Rcode.string(response.getRcode())
              + ")");
    }
    List<Record> answers = response.getSection(Section.ANSWER);
    if (answers.stream().anyMatch(it -> it.getType() != type)) {
      // The server would silently ignore addresses next to a CNAME.
      throw new IOException(name + " is an alias; remove its CNAME record");
    }
    return answers;
  }

  /**
   * Uses a plain socket, because the library's resolver starts a thread that the container cannot
   * stop.
   */
  private Message exchange(Message request) throws IOException {
    tsigKey.apply(request, null);
    byte[] requestBytes = request.toWire();
    try (Socket socket = new Socket()) {
      socket.connect(new InetSocketAddress(dns.server().host(), dns.server().port()), TIMEOUT_MS);
      socket.setSoTimeout(TIMEOUT_MS);
      socket
          .getOutputStream()
          .write(
              ByteBuffer.allocate(2 + requestBytes.length)
                  .putShort((short) requestBytes.length)
                  .put(requestBytes)
                  .array());
      DataInputStream in = new DataInputStream(socket.getInputStream());
      byte[] responseBytes = in.readNBytes(in.readUnsignedShort());
      Message response = new Message(responseBytes);
      if (tsigKey.verify(response, responseBytes, request.getTSIG()) != Rcode.NOERROR) {
        throw new IOException(
            "TSIG authentication with key %s failed (%s)"
                .formatted(
                    dns.keyName(),
                    response.getTSIG() == null
                        ? Rcode.string(response.getRcode())
                        : Rcode.TSIGstring(response.getTSIG().getError())));
      }
      return response;
    }
  }

  private static Name toAbsoluteName(String name) {
    return Name.fromConstantString(name + ".");
  }
}
