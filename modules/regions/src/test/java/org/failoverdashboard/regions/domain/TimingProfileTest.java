package org.failoverdashboard.regions.domain;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.failoverdashboard.regions.domain.Inventories.orders;

import java.util.List;
import org.failoverdashboard.regions.api.edits.ClusterForm;
import org.failoverdashboard.regions.api.edits.InventoryForm;
import org.failoverdashboard.regions.api.policy.Policy;
import org.failoverdashboard.regions.api.policy.PolicyField;
import org.failoverdashboard.regions.api.policy.PolicyForm;
import org.failoverdashboard.regions.api.policy.TimingProfile;
import org.junit.jupiter.api.Test;

class TimingProfileTest {
  private static Policy readPolicy(PolicyForm form, DeclaredInventory stored) {
    var document = new InventoryForm(null, List.of(new ClusterForm("new", form, null, null, null)));
    return InventoryDocumentValidator.read(document, stored, false, new ViolationCollector(""))
        .clusters()
        .getFirst()
        .policy();
  }

  private static Policy policyOfNewCluster(PolicyForm form) {
    return readPolicy(form, orders().inventory());
  }

  @Test
  void newClusterUsesBalancedProfile() {
    assertThat(PolicyField.all(policyOfNewCluster(PolicyForm.EMPTY)))
        .containsEntry("profile", "balanced")
        .containsEntry("silence_limit_ms", 3_000L)
        .containsEntry("shutdown_grace_ms", 30_000L)
        .containsEntry("data_loss_delay_ms", 10_000L);
  }

  @Test
  void declaredDelayOverridesTheProfile() {
    PolicyForm form =
        PolicyForm.EMPTY
            .with(PolicyField.PROFILE, "fastest")
            .with(PolicyField.SHUTDOWN_GRACE_MS, 7);
    assertThat(policyOfNewCluster(form))
        .isEqualTo(
            TimingProfile.FASTEST.applyTo(Policy.DEFAULT).with(PolicyField.SHUTDOWN_GRACE_MS, 7));
  }

  @Test
  void changingOnlyTheProfileOfAnExportChangesTheDelays() {
    assertThat(
            policyOfNewCluster(
                PolicyForm.of(TimingProfile.FASTEST.applyTo(Policy.DEFAULT))
                    .with(PolicyField.PROFILE, "balanced")))
        .isEqualTo(Policy.DEFAULT);
  }

  @Test
  void documentWithoutProfileKeepsStoredProfile() {
    var cluster = new ClusterForm("new", PolicyForm.of(Policy.FASTEST), null, null, null);
    DeclaredInventory stored =
        InventoryDocumentValidator.read(
            new InventoryForm(null, List.of(cluster)),
            orders().inventory(),
            false,
            new ViolationCollector(""));
    assertThat(readPolicy(PolicyForm.EMPTY, stored)).isEqualTo(Policy.FASTEST);
  }

  @Test
  void rejectsUnknownProfile() {
    assertThatThrownBy(() ->
            PolicyValidator.apply(
                PolicyForm.EMPTY.with(PolicyField.PROFILE, "slow"), Policy.DEFAULT))
        .hasMessageContaining("must be balanced or fastest");
  }
}
