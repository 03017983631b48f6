package org.failoverdashboard.group;

import java.security.SecureRandom;
import java.util.HexFormat;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.failoverdashboard.common.network.HostPort;
import org.failoverdashboard.group.domain.GroupException;
import org.failoverdashboard.group.network.MemberKeys;

/**
 * What a host needs to join.
 *
 * @param serverKey identifies the inviting member before the secret is sent
 */
public record JoinToken(HostPort address, int postgresVersion, String serverKey, String secret) {
  private static final Pattern FORMAT =
      Pattern.compile("fd1\\.(\\d{2})\\.([\\w-]{43})\\.([0-9a-f]{32})@(\\S{1,253}):(\\d{1,5})");

  static JoinToken generate(HostPort address, int postgresVersion, MemberKeys keys) {
    byte[] secret = new byte[16];
    new SecureRandom().nextBytes(secret);
    return new JoinToken(
        address, postgresVersion, keys.fingerprints().getFirst(), HexFormat.of().formatHex(secret));
  }

  public static JoinToken parse(String text) {
    Matcher parts = FORMAT.matcher(text.strip());
    int port = parts.matches() ? Integer.parseInt(parts.group(5)) : 0;
    if (port < 1 || port > 65_535) {
      throw new GroupException(
          "This is not a complete join token. Copy it again, or create one with ./failover group invite on a member.");
    }
    return new JoinToken(
        new HostPort(parts.group(4), port),
        Integer.parseInt(parts.group(1)),
        parts.group(2),
        parts.group(3));
  }

  public String text() {
    return "fd1.%d.%s.%s@%s".formatted(postgresVersion, serverKey, secret, address);
  }

  @Override
  public String toString() {
    return "JoinToken[" + address + "]";
  }
}
