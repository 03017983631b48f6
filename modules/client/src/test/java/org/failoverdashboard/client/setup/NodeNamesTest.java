package org.failoverdashboard.client.setup;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.List;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class NodeNamesTest {
  @ParameterizedTest
  @CsvSource({
    "crm-1, 15/main, DB2, false, db2",
    "crm-1, 15/main, db2, true, crm-1",
    "15-crm, 15/crm, db2, true, db2",
    "crm-1, crm-1, db2, false, crm-1",
    "east, east, db2, false, east",
    "crm-1, walreceiver, taken, false, crm-1",
    "crm-1, walreceiver, localhost, false, crm-1",
    "crm-1, walreceiver, db_2, false, crm-1"
  })
  void usesTheHostNameInsteadOfAGeneratedOne(
      String proposed, String ownName, String hostName, boolean byIpAddress, String expected) {
    assertThat(NodeNames.choose("crm", proposed, ownName, hostName, byIpAddress, List.of("taken")))
        .isEqualTo(expected);
  }
}
