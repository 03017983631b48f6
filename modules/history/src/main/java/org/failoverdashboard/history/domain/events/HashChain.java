package org.failoverdashboard.history.domain.events;

import com.fasterxml.jackson.databind.node.ArrayNode;
import com.fasterxml.jackson.databind.node.JsonNodeFactory;
import java.nio.charset.StandardCharsets;
import java.security.MessageDigest;
import java.util.HexFormat;
import java.util.Objects;
import java.util.Optional;
import org.failoverdashboard.common.secrets.Sha256;
import org.jspecify.annotations.Nullable;

/**
 * Computes and verifies the hash chain that makes event streams tamper-evident. Each hash covers
 * the event and the previous hash in its stream, so a change, deletion or insertion invalidates all
 * later hashes.
 */
public final class HashChain {
  /** Before the first event of a stream. */
  public static final Link START = new Link(0, "00".repeat(32));

  /**
   * The end of a stream.
   *
   * @param version the last event's version
   * @param hash its hash, SHA-256 in lower-case hexadecimal digits
   */
  public record Link(long version, String hash) {
    public Link next(EventContent content) {
      return new Link(version + 1, HashChain.computeHash(this, content));
    }
  }

  /** The first event that breaks a hash chain. */
  public record Break(StoredEvent event, String reason) {}

  private HashChain() {}

  /**
   * Whether an event does not fit.
   *
   * @param before the end of its stream before it
   */
  public static Optional<Break> breakAt(Link before, StoredEvent event) {
    return Optional.ofNullable(describeMismatch(before, event))
        .map(reason -> new Break(event, reason));
  }

  private static @Nullable String describeMismatch(Link before, StoredEvent event) {
    Link expected = before.next(event.content());
    if (event.version() != expected.version()) {
      return "Event %s of stream %s has version %d, but %d was expected: an event is missing before it."
          .formatted(
              event.content().id(), event.content().stream(), event.version(), expected.version());
    }
    if (!event.hash().equals(expected.hash())) {
      return "Event %s, version %d of stream %s, was modified: its computed hash is %s, but the stored hash is %s."
          .formatted(
              event.content().id(),
              event.version(),
              event.content().stream(),
              expected.hash(),
              event.hash());
    }
    return null;
  }

  private static String computeHash(Link before, EventContent content) {
    MessageDigest digest = Sha256.digest();
    digest.update(HexFormat.of().parseHex(before.hash()));
    digest.update(canonicalJson(before.version() + 1, content).getBytes(StandardCharsets.UTF_8));
    return HexFormat.of().formatHex(digest.digest());
  }

  /** A JSON array: quoting keeps neighbouring fields apart, null differs from "null". */
  private static String canonicalJson(long version, EventContent content) {
    ArrayNode fields =
        JsonNodeFactory.instance
            .arrayNode()
            .add(content.stream())
            .add(version)
            .add(content.id().toString())
            .add(content.type())
            .add(content.schemaVersion())
            .add(content.at().toString())
            .add(content.actor().kind())
            .add(content.actor().name())
            .add(Objects.toString(content.incident(), null))
            .add(Objects.toString(content.cause(), null))
            .add(Objects.toString(content.correlation(), null))
            .add(content.reason())
            .add(PayloadJson.canonicalTree(content.payload()));
    return PayloadJson.canonical(fields);
  }
}
