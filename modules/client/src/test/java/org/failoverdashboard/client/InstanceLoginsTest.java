package org.failoverdashboard.client;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import java.util.List;
import org.failoverdashboard.client.setup.InstanceLogins;
import org.junit.jupiter.api.Test;

class InstanceLoginsTest {
  @Test
  void reportsRejectedAndUnknownInstancesButNotStoppedNodes() {
    JsonNode instances =
        JsonTrees.parse(
            """
            [{"name": "one", "sees": [{"cluster": "crm", "diagnosis": "DEGRADED", "unusable": [{"node": "stopped", "kind": "REFUSED"}]}]},
             {"name": "two", "sees": [{"cluster": "crm", "diagnosis": "UNKNOWN", "unusable": [{"node": "db1", "kind": "AUTHENTICATION"}]}]},
             {"name": "three", "sees": [{"cluster": "other", "diagnosis": "HEALTHY", "unusable": []}]},
             {"name": "four", "lost": true, "sees": []}]
            """);

    InstanceLogins logins = InstanceLogins.of(instances, "crm", List.of("db1"));

    assertThat(logins.failures())
        .singleElement()
        .asString()
        .contains("two cannot log in to db1", "--dashboard-addresses");
    assertThat(logins.unverified()).containsExactly("three");
  }
}
