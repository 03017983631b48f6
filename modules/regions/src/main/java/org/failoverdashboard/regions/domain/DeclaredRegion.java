package org.failoverdashboard.regions.domain;

import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import org.failoverdashboard.regions.api.edits.RegionForm;
import org.failoverdashboard.regions.api.inventory.Region;

/** A validated region definition with defaults applied. */
public record DeclaredRegion(
    String code,
    String name,
    double latitude,
    double longitude,
    String failureDomain,
    List<String> tags) {
  public DeclaredRegion {
    tags = List.copyOf(tags);
  }

  public static DeclaredRegion of(Region region) {
    return new DeclaredRegion(
        region.code(),
        region.name(),
        region.latitude(),
        region.longitude(),
        region.failureDomain(),
        region.tags());
  }

  /** Returns the fields for comparison and display. */
  public Map<String, Object> fields() {
    Map<String, Object> fields = new LinkedHashMap<>();
    fields.put("name", name);
    fields.put("latitude", latitude);
    fields.put("longitude", longitude);
    fields.put("failure_domain", failureDomain);
    fields.put("tags", tags);
    return fields;
  }

  public RegionForm toForm() {
    return new RegionForm(code, name, latitude, longitude, failureDomain, tags);
  }
}
