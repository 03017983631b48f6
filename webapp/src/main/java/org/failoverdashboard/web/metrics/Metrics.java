package org.failoverdashboard.web.metrics;

import java.util.Locale;
import java.util.function.ToDoubleFunction;
import java.util.stream.Stream;
import org.eclipse.microprofile.metrics.Metadata;
import org.eclipse.microprofile.metrics.MetricRegistry;
import org.eclipse.microprofile.metrics.Tag;

/** Describes and registers metrics. */
public final class Metrics {
  private Metrics() {}

  /** Registers gauges that read the same source and share labels. */
  interface Gauges<T> {
    void add(String name, String help, ToDoubleFunction<T> value, Tag... extraTags);
  }

  static <T> Gauges<T> gauges(MetricRegistry registry, T source, Tag... tags) {
    return (name, help, value, extraTags) -> {
      Tag[] allTags = Stream.concat(Stream.of(tags), Stream.of(extraTags)).toArray(Tag[]::new);
      registry.gauge(metadata(name, help), source, value::applyAsDouble, allTags);
    };
  }

  public static Metadata metadata(String name, String help) {
    return Metadata.builder().withName(name).withDescription(help).build();
  }

  static String label(Enum<?> value) {
    return value.name().toLowerCase(Locale.ROOT);
  }
}
