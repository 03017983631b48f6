package org.failoverdashboard.web.page;

import static java.util.Objects.requireNonNullElse;

import jakarta.annotation.PostConstruct;
import jakarta.enterprise.context.RequestScoped;
import jakarta.inject.Inject;
import jakarta.inject.Named;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import org.failoverdashboard.common.PreviewDigest;
import org.failoverdashboard.common.errors.InvalidInputException;
import org.failoverdashboard.common.errors.InvalidInputException.Violation;
import org.failoverdashboard.monitoring.api.views.LiveClusterViews;
import org.failoverdashboard.regions.api.edits.ClusterForm;
import org.failoverdashboard.regions.api.edits.InventoryEdit;
import org.failoverdashboard.regions.api.edits.NodeForm;
import org.failoverdashboard.regions.api.edits.VersionedForm;
import org.failoverdashboard.regions.api.errors.InventoryConflictException;
import org.failoverdashboard.regions.api.policy.LossLimit;
import org.failoverdashboard.regions.api.policy.Policy;
import org.failoverdashboard.regions.api.policy.PolicyField;
import org.failoverdashboard.regions.api.policy.PolicyForm;
import org.failoverdashboard.regions.api.policy.SynchronousGoal;
import org.failoverdashboard.regions.api.postgres.SynchronousChoice;
import org.failoverdashboard.web.operations.SynchronousReplicationResource;
import org.jspecify.annotations.Nullable;

/** Backing bean for creating, editing, pausing and deleting a cluster. */
@Named
@RequestScoped
public class InventoryClusterPage {
  private static final String[] POLICY_FIELDS =
      Arrays.stream(PolicyField.values()).map(PolicyField::key).toArray(String[]::new);

  /** An edit keeps these if they are omitted, so emptying one would only look saved. */
  private static final List<PolicyField> REQUIRED_FIELDS =
      List.of(
          PolicyField.OBSERVERS_REQUIRED,
          PolicyField.SLOT_LIMIT_BYTES,
          PolicyField.WAL_RETENTION_BYTES);

  @Inject private LiveClusterViews views;
  @Inject private InventoryPage inventory;
  @Inject private SubmittedForm form;
  @Inject private FormActions actions;
  @Inject private SynchronousReplicationResource synchronousReplication;
  private String clusterName = "";
  private List<NodeForm> nodes = List.of();
  private boolean paused;
  private boolean synchronousManaged;
  private boolean lossLimited;
  private boolean responseRequired = true;

  @PostConstruct
  void init() {
    clusterName = InventoryPage.requestAttribute("subject");
    inventory.cluster(clusterName).ifPresent(this::showCluster);
  }

  private void showCluster(VersionedForm<ClusterForm> versionedForm) {
    ClusterForm cluster = versionedForm.form();
    nodes = cluster.nodes() == null ? List.of() : cluster.nodes();
    paused = Boolean.TRUE.equals(cluster.paused());
    Policy policy = requireNonNullElse(cluster.policy(), PolicyForm.EMPTY).or(Policy.DEFAULT);
    synchronousManaged = policy.managesSynchronousStandbys();
    lossLimited = policy.enforcesLossLimit();
    fillForm(versionedForm);
  }

  private void fillForm(VersionedForm<ClusterForm> versionedForm) {
    ClusterForm cluster = versionedForm.form();
    PolicyForm policy =
        withoutProfileDelays(requireNonNullElse(cluster.policy(), PolicyForm.EMPTY));
    form.fill(PolicyUnits.format(policy));
    form.fill(policy);
    form.fill(
        Map.of(
            "tags",
            requireNonNullElse(cluster.tags(), List.of()),
            "patroni",
            requireNonNullElse(cluster.patroni(), ""),
            "cloudnativepg",
            requireNonNullElse(cluster.cloudnativepg(), ""),
            "version",
            versionedForm.version()));
  }

  /** Shows only overridden delays, so that the others follow a change of profile. */
  private static PolicyForm withoutProfileDelays(PolicyForm policy) {
    PolicyForm adjustedPolicy = policy;
    for (Map.Entry<PolicyField, Long> delay :
        policy.or(Policy.DEFAULT).profile().delays().entrySet()) {
      if (delay.getValue().equals(delay.getKey().of(policy))) {
        adjustedPolicy = adjustedPolicy.with(delay.getKey(), null);
      }
    }
    return adjustedPolicy;
  }

  public String getName() {
    return clusterName;
  }

  public SynchronousReplicationResource.@Nullable SynchronousPreview getSynchronousPreview() {
    return nodes.isEmpty()
        ? null
        : synchronousReplication.preview(clusterName, SynchronousChoice.DEFAULT);
  }

  /** Describes the goal {@code bounded}; null if the cluster has it already, or cannot use it. */
  public @Nullable String getLossLimitSummary() {
    return nodes.isEmpty() || lossLimited || !synchronousReplication.canLimitLoss(clusterName)
        ? null
        : synchronousReplication
            .preview(
                clusterName,
                new SynchronousChoice(SynchronousGoal.BOUNDED, null, LossLimit.DEFAULT_BYTES))
            .summary();
  }

  public SynchronousStatus getSynchronousStatus() {
    return SynchronousStatus.of(
        synchronousManaged,
        views.cluster(clusterName).stream()
            .flatMap(view -> view.nodes().stream())
            .flatMap(node -> Stream.ofNullable(node.syncState()))
            .toList());
  }

  public boolean isResponseRequired() {
    return responseRequired;
  }

  public void setResponseRequired(boolean required) {
    responseRequired = required;
  }

  public List<NodeForm> getNodes() {
    return nodes;
  }

  public boolean isPaused() {
    return paused;
  }

  /** Saves the policy, tags and failover manager. Fails if the cluster was changed meanwhile. */
  public void save() {
    inventory.save(
        () -> new InventoryEdit.ReplaceCluster(clusterName, form.version(), readClusterForm()),
        "The settings were saved.",
        pagePath());
  }

  private ClusterForm readClusterForm() {
    InvalidInputException.throwIfAny(
        REQUIRED_FIELDS.stream()
            .filter(field -> form.text(field.key()) == null)
            .map(field -> new Violation(field.key(), "is required"))
            .toList());
    return new ClusterForm(
        clusterName,
        form.read(PolicyForm.class, PolicyUnits.parsers(), POLICY_FIELDS),
        paused,
        readTags(),
        requireNonNullElse(form.text("patroni"), ""),
        null,
        null,
        null,
        requireNonNullElse(form.text("cloudnativepg"), ""),
        null);
  }

  private @Nullable List<String> readTags() {
    return form.read(ClusterForm.class, "tags").tags();
  }

  public void loseNothing() {
    actions.change(
        this::enableSynchronousReplication, "Synchronous replication was turned on.", pagePath());
  }

  /** Restores the previous replication settings and lists the changes. */
  public void waitNoMore() {
    actions.change(
        () -> {
          form.requireUnchanged(clusterName);
          form.requireConfirmation();
          List<String> changes = synchronousReplication.withdraw(clusterName).changes();
          String text =
              changes.isEmpty()
                  ? "There were no settings to restore."
                  : "The previous settings were restored.";
          return new FormResult(text, false, changes, null);
        },
        pagePath());
  }

  private void enableSynchronousReplication() {
    form.requireUnchanged(clusterName);
    PreviewDigest.require(
        InventoryPage.requestParameter(PreviewDigest.NAME),
        synchronousReplication.preview(clusterName, SynchronousChoice.DEFAULT).previewDigest(),
        clusterName);
    try {
      synchronousReplication.introduce(clusterName, readSynchronousChoice());
    } catch (InterruptedException interrupted) {
      Thread.currentThread().interrupt();
      throw new InventoryConflictException(
          "", "Failover Dashboard is shutting down. Try again after it restarts.");
    }
  }

  /** A limit selects the goal {@code bounded}. */
  private SynchronousChoice readSynchronousChoice() {
    form.mapField("loss_limit", PolicyField.MAX_LOSS_BYTES.key());
    form.mapField("without_standby", PolicyField.ON_NO_STANDBY.key());
    String limit = form.text("loss_limit");
    return SynchronousReplicationResource.parseChoice(
        limit == null ? null : SynchronousGoal.BOUNDED.word(),
        form.text("without_standby"),
        limit == null
            ? null
            : String.valueOf(PolicyUnits.parse(PolicyField.MAX_LOSS_BYTES, limit)));
  }

  public void delete() {
    inventory.delete(
        clusterName, new InventoryEdit.DeleteCluster(clusterName, form.version()), "/inventory");
  }

  /** Declares a cluster with one node, its primary; standbys are added afterwards. */
  public void create() {
    form.getValues().put("role", "primary");
    form.mapField("cluster", "name");
    String requestedName = form.text("cluster");

    inventory.save(
        () ->
            new InventoryEdit.CreateCluster(
                new ClusterForm(
                    requestedName,
                    PolicyForm.EMPTY.with(PolicyField.AUTOMATIC_FAILOVER, false),
                    null,
                    readTags(),
                    List.of(form.read(NodeForm.class, InventoryNodePage.FIELDS)))),
        InventoryPage.serverCheck(responseRequired),
        "The cluster was added.",
        requestedName == null ? "/inventory" : "/inventory/clusters/" + requestedName);
  }

  private String pagePath() {
    return "/inventory/clusters/" + clusterName;
  }
}
