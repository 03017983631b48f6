package org.failoverdashboard.history.domain.playback;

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
  private static final String TYPE_PREFIX = "inventory.region_";
  private static final String REGION_CREATED = TYPE_PREFIX + "created";
  private static final String REGION_CHANGED = TYPE_PREFIX + "changed";

  private PastRegions() {}

  /** Returns the event types that create or change regions. */
  public static List<String> types() {
    return List.of(REGION_CREATED, REGION_CHANGED);
  }

  /**
   * @param laterEvents what was recorded of regions after the moment, the newest first
   */
  public static List<Region> before(List<DomainEvent> laterEvents, List<Region> now) {
    Map<String, Region> regions = new TreeMap<>();
    now.forEach(region -> regions.put(region.code(), region));
    for (DomainEvent event : laterEvents) {
      String code = Objects.toString(event.payload().get("name"), "");
      if (event.type().equals(REGION_CREATED)) {
        regions.remove(code);
      } else if (event.type().equals(REGION_CHANGED)) {
        regions.computeIfPresent(code, (_, region) -> undoChange(region, event));
      }
    }
    return List.copyOf(regions.values());
  }

  private static Region undoChange(Region region, DomainEvent change) {
    Map<String, Object> before = new HashMap<>();
    if (change.payload().get("changes") instanceof List<?> changes) {
      for (Object element : changes) {
        if (element instanceof Map<?, ?> field && field.get("from") != null) {
          before.put(String.valueOf(field.get("field")), field.get("from"));
        }
      }
    }
    return new Region(
        region.code(),
        before.get("name") instanceof String name ? name : region.name(),
        degreesOrDefault(before.get("latitude"), region.latitude()),
        degreesOrDefault(before.get("longitude"), region.longitude()),
        before.get("failure_domain") instanceof String domain ? domain : region.failureDomain(),
        before.containsKey("tags") ? ViewEvents.parseTags(before.get("tags")) : region.tags(),
        region.version());
  }

  private static double degreesOrDefault(@Nullable Object value, double fallback) {
    return value instanceof Number number ? number.doubleValue() : fallback;
  }
}
