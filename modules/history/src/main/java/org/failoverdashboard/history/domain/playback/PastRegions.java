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
  private static final String REGION_CREATED_TYPE = TYPE_PREFIX + "created";
  private static final String REGION_CHANGED_TYPE = TYPE_PREFIX + "changed";

  private PastRegions() {}

  /** Returns the event types that create or change regions. */
  public static List<String> types() {
    return List.of(REGION_CREATED_TYPE, REGION_CHANGED_TYPE);
  }

  /**
   * @param laterEvents what was recorded of regions after the moment, the newest first
   */
  public static List<Region> before(List<DomainEvent> laterEvents, List<Region> now) {
    Map<String, Region> regionsByCode = new TreeMap<>();
    now.forEach(region -> regionsByCode.put(region.code(), region));
    for (DomainEvent event : laterEvents) {
      String regionCode = Objects.toString(event.payload().get("name"), "");
      if (event.type().equals(REGION_CREATED_TYPE)) {
        regionsByCode.remove(regionCode);
      } else if (event.type().equals(REGION_CHANGED_TYPE)) {
        regionsByCode.computeIfPresent(regionCode, (_, region) -> undoChange(region, event));
      }
    }
    return List.copyOf(regionsByCode.values());
  }

  private static Region undoChange(Region region, DomainEvent change) {
    Map<String, Object> oldValues = new HashMap<>();
    if (change.payload().get("changes") instanceof List<?> changes) {
      for (Object changeEntry : changes) {
        if (changeEntry instanceof Map<?, ?> fieldChange && fieldChange.get("from") != null) {
          oldValues.put(String.valueOf(fieldChange.get("field")), fieldChange.get("from"));
        }
      }
    }
    return new Region(
        region.code(),
        oldValues.get("name") instanceof String name ? name : region.name(),
        degreesOrDefault(oldValues.get("latitude"), region.latitude()),
        degreesOrDefault(oldValues.get("longitude"), region.longitude()),
        oldValues.get("failure_domain") instanceof String domain ? domain : region.failureDomain(),
        oldValues.containsKey("tags") ? ViewEvents.parseTags(oldValues.get("tags")) : region.tags(),
        region.version());
  }

  private static double degreesOrDefault(@Nullable Object value, double fallback) {
    return value instanceof Number number ? number.doubleValue() : fallback;
  }
}
