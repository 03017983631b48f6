package org.failoverdashboard.history.domain.incidents;

import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;

/** A set of instants, held as sorted ranges that do not overlap. */
public final class TimeRanges {
  /** A range that is empty unless {@code from} precedes {@code to}. */
  public record Range(Instant from, Instant to) {}

  private final List<Range> ranges = new ArrayList<>();

  /** Creates the union of the given ranges. */
  public TimeRanges(List<Range> parts) {
    parts.stream()
        .filter(part -> part.from().isBefore(part.to()))
        .sorted(Comparator.comparing(Range::from))
        .forEachOrdered(this::appendRange);
  }

  public static TimeRanges between(Instant from, Instant to) {
    return new TimeRanges(List.of(new Range(from, to)));
  }

  private void appendRange(Range next) {
    if (ranges.isEmpty() || ranges.getLast().to().isBefore(next.from())) {
      ranges.add(next);
    } else if (ranges.getLast().to().isBefore(next.to())) {
      ranges.add(new Range(ranges.removeLast().from(), next.to()));
    }
  }

  public TimeRanges intersect(TimeRanges other) {
    return new TimeRanges(
        ranges.stream()
            .flatMap(left -> other.ranges.stream().map(right -> overlap(left, right)))
            .toList());
  }

  private static Range overlap(Range left, Range right) {
    return new Range(
        left.from().isAfter(right.from()) ? left.from() : right.from(),
        left.to().isBefore(right.to()) ? left.to() : right.to());
  }

  public Duration length() {
    return ranges.stream()
        .map(range -> Duration.between(range.from(), range.to()))
        .reduce(Duration.ZERO, Duration::plus);
  }
}
