package org.failoverdashboard.client;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class PolicyCommandTest extends ClientFixture {
  @BeforeEach
  void stubPolicy() {
    respond(
        "/clusters/b/policy",
        """
        200 {'cool_down_ms':60000,'slot_limit_bytes':1024,'drills_allowed':false,'region_order':[],'observers_required':1,
         'profile':'balanced','silence_limit_ms':3000,'shutdown_grace_ms':30000,'data_loss_delay_ms':10000,'newer':'kept'}
        """);
  }

  @Test
  void setCommandConvertsUnitsAndKeepsOtherSettings() {
    run(0, "policy set b slot_limit=16GB cool-down=2m drills_allowed=on region_order=x,y -y");
    assertThat(out).containsPattern("slot_limit_bytes +1 kB +16 GB");
    assertThat(requests.getLast().body())
        .contains(":17179869184,", ":120000,", "'drills_allowed':true", "['x','y']", "'kept'");
  }

  @Test
  void confirmedChangeIsBoundToItsPlan() {
    String policy = "200 {'cool_down_ms':60000}";
    respond("/clusters/b/policy", policy, policy, "200 {'preview_digest':'shown'}", policy);
    typedInput = "y";
    run(0, "policy set b cool_down=2m");
    assertThat(requests.getLast().line()).isEqualTo("PUT /clusters/b/policy?preview_digest=shown");
  }

  @Test
  void profileSuppliesDelaysNotSetExplicitly() {
    run(0, "policy set b shutdown_grace=30s profile=fastest -y");
    assertThat(requests.getLast().body())
        .contains("'silence_limit_ms':500,'shutdown_grace_ms':30000,'data_loss_delay_ms':0");
  }

  @ParameterizedTest
  @CsvSource({
    "0, cool_down=60s -y, No changes",
    "0, cool_down=5s --dry-run, Nothing was changed",
    "2, cool_down=5s, --yes",
    "2, cool_down=30 -y, needs a unit",
    "2, cool_down=1GB -y, such as 30 s",
    "2, slot_limit_bytes=16 GB -y, NAME=VALUE",
    "2, cooldown=5s -y, Unknown setting",
    "2, cool_down=5s cool_down_ms=1 -y, twice",
    "2, drills_allowed=maybe -y, on or off",
    "2, observers_required=1.5 -y, whole number"
  })
  void policyIsNotUpdatedWithoutValidConfirmedChange(int code, String arguments, String message) {
    run(code, "policy set b " + arguments);
    assertThat(out + err).contains(message);
    assertThat(requests)
        .map(Request::line)
        .isSubsetOf("GET /clusters/b/policy", "PUT /clusters/b/policy?dry_run=true");
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      quoteCharacter = '"',
      value = {
        "0 | 200 {'effects':[{'cluster':'b','kind':'durability','text':'Commits wait.'}]} | b (durability): Commits wait.",
        "1 | 400 {'detail':'cool_down_ms is too long'} | cool_down_ms is too long"
      })
  void dryRunShowsTheServersPlanOrRefusal(int code, String plan, String message) {
    String policy = "200 {'cool_down_ms':60000}";
    respond("/clusters/b/policy", policy, policy, plan);

    run(code, "policy set b cool_down=30d --dry-run");

    assertThat(out + err).contains(message);
  }
}
