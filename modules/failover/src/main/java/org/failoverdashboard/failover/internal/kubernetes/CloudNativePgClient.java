package org.failoverdashboard.failover.internal.kubernetes;

import com.fasterxml.jackson.databind.JsonNode;
import jakarta.enterprise.inject.Typed;
import jakarta.inject.Inject;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import org.failoverdashboard.common.SingletonBean;
import org.failoverdashboard.common.settings.Setting;
import org.failoverdashboard.common.time.Time;
import org.failoverdashboard.core.api.DecisionOutcome;
import org.failoverdashboard.core.api.FailoverManager;
import org.failoverdashboard.core.api.ManagerStatus;
import org.failoverdashboard.core.supervise.operations.ManagerClient;
import org.failoverdashboard.failover.internal.kubernetes.KubernetesApi.RequestException;
import org.failoverdashboard.regions.api.inventory.CloudNativePgRef;
import org.failoverdashboard.regions.api.inventory.Cluster;
import org.failoverdashboard.regions.api.inventory.ClusterId;
import org.failoverdashboard.regions.api.inventory.Inventory;
import org.failoverdashboard.regions.api.inventory.Node;
import org.jspecify.annotations.Nullable;

/** Reads and patches the CloudNativePG resource of a cluster. */
@Typed(CloudNativePgClient.class)
@SingletonBean
public final class CloudNativePgClient implements ManagerClient {
  /** The resource's owner sets this, so that an inventory edit alone gives no control over it. */
  private static final String CLUSTER_ANNOTATION = "failover-dashboard/cluster";

  private static final String STATUS_PATH = "/status";
  private static final String APPLY_QUERY =
      "?fieldManager=failover-dashboard&fieldValidation=Strict";
  private static final String DRY_RUN_QUERY = APPLY_QUERY + "&dryRun=All";
  private static final Duration REQUEST_TIMEOUT = Duration.ofSeconds(5);
  private static final int MAX_ATTEMPTS = 3;

  private final Inventory inventory;
  private final KubernetesApi api;
  private final Time time;

  @Inject
  public CloudNativePgClient(
      Inventory inventory,
      @Setting.Value(Setting.KUBERNETES_DIRECTORY) Optional<String> directory,
      Time time) {
    this.inventory = inventory;
    this.api = new KubernetesApi(directory.map(Path::of), REQUEST_TIMEOUT);
    this.time = time;
  }

  @Override
  public boolean manages(ClusterId cluster) {
    return inventory.cloudNativePg(cluster).isPresent();
  }

  @Override
  public FailoverManager manager(ClusterId cluster) {
    return FailoverManager.CLOUDNATIVEPG;
  }

  /**
   * Also sends empty dry runs, which reveal a missing permission or a failing admission webhook.
   */
  @Override
  public ManagerStatus status(Cluster cluster) throws InterruptedException {
    try {
      send(cluster, STATUS_PATH + DRY_RUN_QUERY, Map.of());
      CloudNativePgResource resource = readResource(cluster);
      return resource.status(cluster, resource.isDistributed() ? findSpecError(cluster) : null);
    } catch (RequestException failure) {
      return ManagerStatus.unresponsive(FailoverManager.CLOUDNATIVEPG, failure.reason);
    }
  }

  private @Nullable String findSpecError(Cluster cluster) throws InterruptedException {
    try {
      send(cluster, DRY_RUN_QUERY, Map.of());
      return null;
    } catch (RequestException failure) {
      return failure.reason;
    }
  }

  /** Repeats the request only after a conflict, and only while the checked state still holds. */
  @Override
  public ManagerResponse changeLeader(
      Cluster cluster,
      DecisionOutcome requestedOutcome,
      ManagerStatus knownStatus,
      @Nullable Node target)
      throws InterruptedException {
    String podName = knownStatus.member(Objects.requireNonNull(target)).orElseThrow().name();
    for (int attempt = 1; ; attempt++) {
      boolean requestSent = false;
      try {
        CloudNativePgResource resource = readResource(cluster);
        ManagerStatus now = resource.status(cluster, null);
        if (now.denial() != null || !now.members().equals(knownStatus.members())) {
          return new ManagerResponse(
              false,
              false,
              "the cluster changed after the safety checks; check its state and request the switchover again");
        }
        requestSent = true;
        send(cluster, STATUS_PATH + APPLY_QUERY, resource.switchoverPatch(podName, time.now()));
        return ManagerResponse.inProgress("the switchover to " + podName + " was requested");
      } catch (RequestException failure) {
        if (requestSent && failure.kind == RequestException.Kind.UNKNOWN) {
          return ManagerResponse.inProgress(failure.reason);
        }
        if (failure.kind != RequestException.Kind.CONFLICT || attempt == MAX_ATTEMPTS) {
          return new ManagerResponse(false, false, failure.reason);
        }
      }
    }
  }

  @Override
  public ManagerResponse patchConfig(
      Cluster cluster, @Nullable Node first, Map<String, @Nullable Object> config)
      throws InterruptedException {
    try {
      send(cluster, APPLY_QUERY, config);
      return new ManagerResponse(true, true, "the resource was updated");
    } catch (RequestException failure) {
      return new ManagerResponse(
          false, failure.kind == RequestException.Kind.UNKNOWN, failure.reason);
    }
  }

  private CloudNativePgResource readResource(Cluster cluster)
      throws RequestException, InterruptedException {
    CloudNativePgResource resource = new CloudNativePgResource(send(cluster, "", null));
    if (!resource.annotation(CLUSTER_ANNOTATION).equals(cluster.name())) {
      throw new RequestException(
          "the resource is not assigned to this cluster; annotate it with %s=%s"
              .formatted(CLUSTER_ANNOTATION, cluster.name()));
    }
    return resource;
  }

  private JsonNode send(Cluster cluster, String suffix, @Nullable Object patch)
      throws RequestException, InterruptedException {
    CloudNativePgRef ref =
        inventory
            .cloudNativePg(cluster.id())
            .orElseThrow(
                () -> new RequestException("the cluster's cloudnativepg field is no longer set"));
    return api.send(
        ref.connection(),
        "/apis/postgresql.cnpg.io/v1/namespaces/%s/clusters/%s%s"
            .formatted(ref.namespace(), ref.name(), suffix),
        patch);
  }
}
