package org.failoverdashboard.client.setup;

import com.fasterxml.jackson.databind.JsonNode;
import java.util.HashMap;
import java.util.Map;

/** The failure domain of each region. A region that names none is its own. */
record FailureDomains(Map<String, String> byRegion) {
  static FailureDomains inInventory(JsonNode inventory) {
    Map<String, String> byRegion = new HashMap<>();
    for (JsonNode region : inventory.path("regions")) {
      String code = region.path("code").asText();
      byRegion.put(code, region.path("failure_domain").asText(code));
    }
    return new FailureDomains(byRegion);
  }

  FailureDomains with(Map<String, String> changes) {
    Map<String, String> changed = new HashMap<>(byRegion);
    changed.putAll(changes);
    return new FailureDomains(changed);
  }

  String of(String region) {
    return byRegion.getOrDefault(region, region);
  }
}
