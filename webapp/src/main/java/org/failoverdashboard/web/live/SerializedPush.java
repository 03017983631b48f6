package org.failoverdashboard.web.live;

import com.fasterxml.jackson.core.JsonProcessingException;
import com.fasterxml.jackson.databind.ObjectMapper;
import java.time.Instant;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Optional;
import org.failoverdashboard.access.api.VisibleClusters;
import org.failoverdashboard.common.time.Time;

/**
 * A serialized push message, shared by all sessions.
 *
 * @param key its subject; a newer message with the same key supersedes it
 * @param sinceNanos monotonic time of the change
 * @param audience the sessions that receive it
 */
record SerializedPush(String key, long seq, String text, long sinceNanos, Audience audience) {
  /** This message for another audience. */
  SerializedPush withAudience(Audience newAudience) {
    return new SerializedPush(key, seq, text, sinceNanos, newAudience);
  }

  /** Selects recipients by the clusters they may view. */
  @FunctionalInterface
  interface Audience {
    /** What speaks of no cluster. */
    Audience ALL_USERS = visibleClusters -> true;

    /** What is of no single cluster. */
    Audience UNRESTRICTED_USERS = VisibleClusters::everything;

    Audience RESTRICTED_USERS = visibleClusters -> !visibleClusters.everything();

    boolean includes(VisibleClusters visibleClusters);

    /** Selects sessions that may view the cluster. */
    static Audience of(String cluster) {
      return visibleClusters -> visibleClusters.sees(cluster);
    }

    /** Selects sessions with exactly this visibility. */
    static Audience just(VisibleClusters clusters) {
      return clusters::equals;
    }
  }

  /** Writes pushes as JSON. */
  record Writer(ObjectMapper json, Time time) {
    /** A push that is given its number and its time. */
    @FunctionalInterface
    interface Numbered {
      PushMessage push(long seq, Instant timestamp);
    }

    /**
     * Serializes a push for all users.
     *
     * @param key the subject of the push
     * @param sinceNanos when the change became known, by the monotonic clock
     */
    SerializedPush write(String key, long seq, long sinceNanos, Numbered numbered) {
      try {
        Instant timestamp = time.now().minusNanos(time.nanoTime() - sinceNanos);
        return new SerializedPush(
            key,
            seq,
            json.writeValueAsString(numbered.push(seq, timestamp)),
            sinceNanos,
            Audience.ALL_USERS);
      } catch (JsonProcessingException failure) {
        throw new IllegalStateException("cannot be written as JSON: " + key, failure);
      }
    }
  }

  /**
   * The newest message of each key, in the order of their numbers. Both what waits for a slow
   * client and what a returning client may have missed.
   *
   * <p>Invariant: it never holds more than its bound; what fell out is not forgotten silently.
   */
  static final class Latest {
    private final int capacity;
    private final LinkedHashMap<String, SerializedPush> pushesByKey = new LinkedHashMap<>();
    private long lastEvictedSeq;

    Latest(int capacity) {
      this.capacity = capacity;
    }

    /** False when the oldest had to go to make room. */
    boolean put(SerializedPush serializedPush) {
      pushesByKey.putLast(serializedPush.key(), serializedPush);
      if (pushesByKey.size() <= capacity) {
        return true;
      }
      lastEvictedSeq = pushesByKey.pollFirstEntry().getValue().seq();
      return false;
    }

    /** The oldest of them, at least one, as many as go into one frame; they are left no more. */
    List<SerializedPush> takeBatch() {
      List<SerializedPush> batch = new ArrayList<>();
      int batchLength = 0;
      while (!pushesByKey.isEmpty()) {
        batchLength += pushesByKey.firstEntry().getValue().text().length() + 1;
        if (!batch.isEmpty() && batchLength > WebSocketFrame.MAX_LENGTH) {
          break;
        }
        batch.add(pushesByKey.pollFirstEntry().getValue());
      }
      return batch;
    }

    /** All after that number; empty when some of them are lost. */
    Optional<List<SerializedPush>> pushesAfter(long seq) {
      return seq < lastEvictedSeq
          ? Optional.empty()
          : Optional.of(
              pushesByKey.values().stream()
                  .filter(serializedPush -> serializedPush.seq() > seq)
                  .toList());
    }

    void clear() {
      pushesByKey.clear();
    }

    int size() {
      return pushesByKey.size();
    }
  }
}
