package org.failoverdashboard.group.domain;

import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.concurrent.ConcurrentHashMap;
import org.failoverdashboard.common.time.Time;

/** Keeps the last value from each member, with its age. */
public final class Recent<T> {
  private record Entry<T>(T value, long atNanos) {}

  private final Map<String, Entry<T>> entries = new ConcurrentHashMap<>();
  private final Time time;

  public Recent(Time time) {
    this.time = time;
  }

  public void put(String member, T value) {
    entries.put(member, new Entry<>(value, time.nanoTime()));
  }

  Optional<T> last(String member) {
    return Optional.ofNullable(entries.get(member)).map(Entry::value);
  }

  public Optional<T> get(String member, Duration maxAge) {
    return Optional.ofNullable(entries.get(member))
        .filter(it -> time.nanoTime() - it.atNanos() <= maxAge.toNanos())
        .map(Entry::value);
  }

  /** Returns a new map, ordered by id. */
  public Map<String, T> getAll(List<String> members, Duration maxAge) {
    Map<String, T> values = new TreeMap<>();
    members.forEach(member -> get(member, maxAge).ifPresent(it -> values.put(member, it)));
    return values;
  }
}
