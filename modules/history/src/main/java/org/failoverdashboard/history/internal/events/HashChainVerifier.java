package org.failoverdashboard.history.internal.events;

import java.nio.charset.StandardCharsets;
import java.security.MessageDigest;
import java.sql.SQLException;
import java.util.ArrayList;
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
  private final EndsDigest ends = new EndsDigest();
  private long events;
  private long purgedCount;
  private int unknownEnds;
  private int brokenStreams;
  private @Nullable InvalidEvent first;

  /** One stream, walked once. */
  private record Walked(Link end, long events, @Nullable Break broken) {}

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
    long end = maxPosition == null ? newestPosition : Math.min(maxPosition, newestPosition);
    for (String stream : streamNames(hasAnchors)) {
      verifyStream(stream, end, hasAnchors);
    }
    if (hasAnchors) {
      anchors.findUnrecorded().forEach(this::recordBrokenStream);
    }
    return new HashChainReport(
        events,
        ends.streams(),
        purgedCount,
        unknownEnds,
        new HashChainCheckpoint(end, ends.digest()),
        brokenStreams,
        first);
  }

  /** Also those of which no event is left, in an order that no server's collation changes. */
  private List<String> streamNames(boolean hasAnchors) throws SQLException {
    TreeSet<String> streams = new TreeSet<>(reader.streamNames());
    if (hasAnchors) {
      anchors.findAll().forEach(anchor -> streams.add(anchor.stream()));
    }
    return new ArrayList<>(streams);
  }

  private void verifyStream(String stream, long end, boolean hasAnchors) throws SQLException {
    Anchor anchor = findAnchor(stream, hasAnchors);
    Walked walked = verifyFromAnchor(stream, anchor, end);
    while (walked.broken() != null && !Objects.equals(anchor, findAnchor(stream, hasAnchors))) {
      // Retention deleted more events in the meantime.
      anchor = findAnchor(stream, hasAnchors);
      walked = verifyFromAnchor(stream, anchor, end);
    }
    events += walked.events();
    if (walked.broken() != null) {
      StoredEvent event = walked.broken().event();
      recordBrokenStream(
          new InvalidEvent(
              event.position(),
              stream,
              event.version(),
              event.content().id(),
              walked.broken().reason()));
    }
    if (anchor != null) {
      purgedCount += anchor.end().version();
    }
    if (anchor != null && anchor.position() > end) {
      unknownEnds++;
    } else if (!walked.end().equals(HashChain.START)) {
      ends.add(stream, walked.end());
    }
  }

  private @Nullable Anchor findAnchor(String stream, boolean hasAnchors) throws SQLException {
    return hasAnchors ? anchors.findByStream(stream).orElse(null) : null;
  }

  private Walked verifyFromAnchor(String stream, @Nullable Anchor anchor, long end)
      throws SQLException {
    Link last = anchor == null ? HashChain.START : anchor.end();
    Break firstBreak = null;
    long eventCount = 0;
    List<StoredEvent> page;
    do {
      page = reader.ofStream(stream, last.version(), end, PAGE_SIZE);
      for (StoredEvent event : page) {
        Optional<Break> chainBreak =
            firstBreak == null ? HashChain.breakAt(last, event) : Optional.empty();
        firstBreak = chainBreak.orElse(firstBreak);
        last = new Link(event.version(), event.hash());
      }
      eventCount += page.size();
    } while (page.size() == PAGE_SIZE);
    return new Walked(last, eventCount, firstBreak);
  }

  private void recordBrokenStream(InvalidEvent invalidEvent) {
    brokenStreams++;
    if (first == null || invalidEvent.position() < first.position()) {
      first = invalidEvent;
    }
  }

  /**
   * One digest over the ends of all streams: equal only where every stream ended with the same
   * event.
   */
  private static final class EndsDigest {
    private final MessageDigest digest = Sha256.digest();
    private int streamCount;

    /** Takes in the end of the next stream; the order of the streams matters. */
    public void add(String stream, Link end) {
      digest.update(
          (stream + '\0' + end.version() + '\0' + end.hash() + '\0')
              .getBytes(StandardCharsets.UTF_8));
      streamCount++;
    }

    public int streams() {
      return streamCount;
    }

    /** In lower-case hexadecimal digits; nothing may be added afterwards. */
    public String digest() {
      return HexFormat.of().formatHex(digest.digest());
    }
  }
}
