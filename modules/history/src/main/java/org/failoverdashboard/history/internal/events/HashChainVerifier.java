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
  private static final int PAGE = 1_000;

  private final EventReader reader;
  private final ChainAnchorReader anchors;
  private final EndsDigest ends = new EndsDigest();
  private long events;
  private long retired;
  private int unknownEnds;
  private int brokenStreams;
  private @Nullable InvalidEvent first;

  /** One stream, walked once. */
  private record Walked(Link end, long events, @Nullable Break broken) {}

  public HashChainVerifier(DataSource control) {
    this.reader = new EventReader(control);
    this.anchors = new ChainAnchorReader(control);
  }

  /**
   * What is appended meanwhile is not looked at.
   *
   * @param until only events up to this position; null for all
   */
  public HashChainReport walk(@Nullable Long until) throws SQLException {
    boolean retention = anchors.exist();
    long newest = reader.newestPosition();
    long end = until == null ? newest : Math.min(until, newest);
    for (String stream : streams(retention)) {
      walk(stream, end, retention);
    }
    if (retention) {
      anchors.unrecorded().forEach(this::note);
    }
    return new HashChainReport(
        events,
        ends.streams(),
        retired,
        unknownEnds,
        new HashChainCheckpoint(end, ends.digest()),
        brokenStreams,
        first);
  }

  /** Also those of which no event is left, in an order that no server's collation changes. */
  private List<String> streams(boolean retention) throws SQLException {
    TreeSet<String> streams = new TreeSet<>(reader.streams());
    if (retention) {
      anchors.all().forEach(anchor -> streams.add(anchor.stream()));
    }
    return new ArrayList<>(streams);
  }

  private void walk(String stream, long end, boolean retention) throws SQLException {
    Anchor anchor = anchor(stream, retention);
    Walked walked = walked(stream, anchor, end);
    while (walked.broken() != null && !Objects.equals(anchor, anchor(stream, retention))) {
      // Retention deleted more events in the meantime.
      anchor = anchor(stream, retention);
      walked = walked(stream, anchor, end);
    }
    events += walked.events();
    if (walked.broken() != null) {
      StoredEvent event = walked.broken().event();
      note(
          new InvalidEvent(
              event.position(),
              stream,
              event.version(),
              event.content().id(),
              walked.broken().reason()));
    }
    if (anchor != null) {
      retired += anchor.end().version();
    }
    if (anchor != null && anchor.position() > end) {
      unknownEnds++;
    } else if (!walked.end().equals(HashChain.START)) {
      ends.add(stream, walked.end());
    }
  }

  private @Nullable Anchor anchor(String stream, boolean retention) throws SQLException {
    return retention ? anchors.of(stream).orElse(null) : null;
  }

  private Walked walked(String stream, @Nullable Anchor anchor, long end) throws SQLException {
    Link last = anchor == null ? HashChain.START : anchor.end();
    Break broken = null;
    long seen = 0;
    List<StoredEvent> page;
    do {
      page = reader.ofStream(stream, last.version(), end, PAGE);
      for (StoredEvent event : page) {
        Optional<Break> found = broken == null ? HashChain.breakAt(last, event) : Optional.empty();
        broken = found.orElse(broken);
        last = new Link(event.version(), event.hash());
      }
      seen += page.size();
    } while (page.size() == PAGE);
    return new Walked(last, seen, broken);
  }

  private void note(InvalidEvent found) {
    brokenStreams++;
    if (first == null || found.position() < first.position()) {
      first = found;
    }
  }

  /**
   * One digest over the ends of all streams: equal only where every stream ended with the same
   * event.
   */
  private static final class EndsDigest {
    private final MessageDigest digest = Sha256.digest();
    private int streams;

    /** Takes in the end of the next stream; the order of the streams matters. */
    public void add(String stream, Link end) {
      digest.update(
          (stream + '\0' + end.version() + '\0' + end.hash() + '\0')
              .getBytes(StandardCharsets.UTF_8));
      streams++;
    }

    public int streams() {
      return streams;
    }

    /** In lower-case hexadecimal digits; nothing may be added afterwards. */
    public String digest() {
      return HexFormat.of().formatHex(digest.digest());
    }
  }
}
