package org.failoverdashboard.history.domain.past;

import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.TreeMap;
import org.failoverdashboard.common.events.DomainEvent;
import org.failoverdashboard.regions.api.inventory.Region;
import org.jspecify.annotations.Nullable;

/**
 * Reconstructs the regions at a past time by undoing later changes. Deleted regions cannot be
 * restored, because the deletion event has no coordinates.
 */
public final class PastRegions {
  private static final String PREFIX = "inventory.region_";
  private static final String CREATED = PREFIX + "created";
  private static final String CHANGED = PREFIX + "changed";

  private PastRegions() {}

  /** Returns the event types that create or change regions. */
  public static List<String> types() {
    return List.of(CREATED, CHANGED);
  }

  /**
   * @param since what was recorded of regions after the moment, the newest first
   */
  public static List<Region> before(List<DomainEvent> since, List<Region> now) {
    Map<String, Region> regions = new TreeMap<>();
    now.forEach(region -> regions.put(region.code(), region));
    for (DomainEvent event : since) {
      String code = Objects.toString(event.payload().get("name"), "");
      if (event.type().equals(CREATED)) {
        regions.remove(code);
      } else if (event.type().equals(CHANGED)) {
        regions.computeIfPresent(code, (_, region) -> undone(region, event));
      }
    }
    return List.copyOf(regions.values());
  }

  private static Region undone(Region region, DomainEvent change) {
    Map<String, Object> before = new HashMap<>();
    if (change.payload().get("changes") instanceof List<?> changes) {
      for (Object each : changes) {
        if (each instanceof Map<?, ?> field && field.get("from") != null) {
          before.put(String.valueOf(field.get("field")), field.get("from"));
        }
      }
    }
    return new Region(
        region.code(),
        before.get("name") instanceof String name ? name : region.name(),
        degrees(before.get("latitude"), region.latitude()),
        degrees(before.get("longitude"), region.longitude()),
        before.get("failure_domain") instanceof String domain ? domain : region.failureDomain(),
        before.containsKey("tags") ? ViewEvents.tags(before.get("tags")) : region.tags(),
        region.version());
  }

  private static double degrees(@Nullable Object value, double otherwise) {
    return value instanceof Number number ? number.doubleValue() : otherwise;
  }
}
