package org.failoverdashboard.history.internal.events;

import java.nio.charset.StandardCharsets;
import java.security.MessageDigest;
import java.sql.SQLException;
import java.util.HexFormat;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.TreeSet;
import javax.sql.DataSource;
import org.failoverdashboard.common.secrets.Sha256;
import org.failoverdashboard.history.api.events.HashChainCheckpoint;
import org.failoverdashboard.history.api.events.HashChainReport;
import org.failoverdashboard.history.api.events.HashChainReport.InvalidEvent;
import org.failoverdashboard.history.domain.events.HashChain;
import org.failoverdashboard.history.domain.events.HashChain.Break;
import org.failoverdashboard.history.domain.events.HashChain.Link;
import org.failoverdashboard.history.domain.events.StoredEvent;
import org.failoverdashboard.history.internal.events.ChainAnchorReader.Anchor;
import org.jspecify.annotations.Nullable;

/**
 * Verifies the hash chain of every event stream. A stream shortened by retention starts at the hash
 * of its last deleted event.
 *
 * <p>Memory use is limited to one page of events plus the stream names and anchors.
 */
public final class HashChainVerifier {
  private static final int PAGE_SIZE = 1_000;

  private final EventReader reader;
  private final ChainAnchorReader anchors;

  /** Covers the last link of every stream, in the order of the streams. */
  private final MessageDigest streamEndsDigest = Sha256.digest();

  private int streamCount;
  private long verifiedEventCount;
  private long purgedCount;
  private int unknownEndCount;
  private int brokenStreamCount;
  private @Nullable InvalidEvent firstInvalidEvent;

  /** One stream, walked once. */
  private record StreamResult(Link end, long events, @Nullable Break broken) {}

  public HashChainVerifier(DataSource controlDatabase) {
    this.reader = new EventReader(controlDatabase);
    this.anchors = new ChainAnchorReader(controlDatabase);
  }

  /**
   * What is appended meanwhile is not looked at.
   *
   * @param maxPosition only events up to this position; null for all
   */
  public HashChainReport walk(@Nullable Long maxPosition) throws SQLException {
    boolean hasAnchors = anchors.tableExists();
    long newestPosition = reader.newestPosition();
    long endPosition = maxPosition == null ? newestPosition : Math.min(maxPosition, newestPosition);
    for (String stream : streamNames(hasAnchors)) {
      verifyStream(stream, endPosition, hasAnchors);
    }
    if (hasAnchors) {
      anchors.findUnrecorded().forEach(this::recordBrokenStream);
    }
    return new HashChainReport(
        verifiedEventCount,
        streamCount,
        purgedCount,
        unknownEndCount,
        new HashChainCheckpoint(endPosition, HexFormat.of().formatHex(streamEndsDigest.digest())),
        brokenStreamCount,
        firstInvalidEvent);
  }

  /**
   * Includes streams without remaining events. The names are sorted independently of the server's
   * collation.
   */
  private TreeSet<String> streamNames(boolean hasAnchors) throws SQLException {
    TreeSet<String> streams = new TreeSet<>(reader.streamNames());
    if (hasAnchors) {
      anchors.findAll().forEach(anchor -> streams.add(anchor.stream()));
    }
    return streams;
  }

  private void verifyStream(String stream, long end, boolean hasAnchors) throws SQLException {
    Anchor anchor = findAnchor(stream, hasAnchors);
    StreamResult result = verifyFromAnchor(stream, anchor, end);
    while (result.broken() != null && !Objects.equals(anchor, findAnchor(stream, hasAnchors))) {
      // Retention deleted more events in the meantime.
      anchor = findAnchor(stream, hasAnchors);
      result = verifyFromAnchor(stream, anchor, end);
    }
    verifiedEventCount += result.events();
    if (result.broken() != null) {
      StoredEvent event = result.broken().event();
      recordBrokenStream(
          new InvalidEvent(
              event.position(),
              stream,
              event.version(),
              event.content().id(),
              result.broken().reason()));
    }
    if (anchor != null) {
      purgedCount += anchor.end().version();
    }
    if (anchor != null && anchor.position() > end) {
      unknownEndCount++;
    } else if (!result.end().equals(HashChain.START)) {
      String entry = stream + '\0' + result.end().version() + '\0' + result.end().hash() + '\0';
      streamEndsDigest.update(entry.getBytes(StandardCharsets.UTF_8));
      streamCount++;
    }
  }

  private @Nullable Anchor findAnchor(String stream, boolean hasAnchors) throws SQLException {
    return hasAnchors ? anchors.findByStream(stream).orElse(null) : null;
  }

  private StreamResult verifyFromAnchor(String stream, @Nullable Anchor anchor, long end)
      throws SQLException {
    Link lastLink = anchor == null ? HashChain.START : anchor.end();
    Break firstBreak = null;
    long eventCount = 0;
    List<StoredEvent> eventPage;
    do {
      eventPage = reader.ofStream(stream, lastLink.version(), end, PAGE_SIZE);
      for (StoredEvent event : eventPage) {
        Optional<Break> chainBreak =
            firstBreak == null ? HashChain.breakAt(lastLink, event) : Optional.empty();
        firstBreak = chainBreak.orElse(firstBreak);
        lastLink = new Link(event.version(), event.hash());
      }
      eventCount += eventPage.size();
    } while (eventPage.size() == PAGE_SIZE);
    return new StreamResult(lastLink, eventCount, firstBreak);
  }

  private void recordBrokenStream(InvalidEvent invalidEvent) {
    brokenStreamCount++;
    if (firstInvalidEvent == null || invalidEvent.position() < firstInvalidEvent.position()) {
      firstInvalidEvent = invalidEvent;
    }
  }
}
