package org.failoverdashboard.alerting.domain;

import org.failoverdashboard.core.api.OperationBlocker.SuggestedAction;
import org.failoverdashboard.monitoring.api.views.NodeState;
import org.jspecify.annotations.Nullable;

/** The sentence of a remedy that recommends an operation. */
record Advice(SuggestedAction operation, String sentence) {

  /** Returns the sentence, or what must happen first if the cluster would refuse the operation. */
  String given(@Nullable ClusterAlertFacts cluster) {
    if (cluster == null) {
      return sentence;
    }
    if (cluster.isMonitorOnly()) {
      return "";
    }
    if (cluster.view().paused()) {
      return "The cluster is paused. Resume it to allow a change of primary.";
    }
    if (operation != SuggestedAction.NAME_PRIMARY
        && cluster.primary().filter(it -> it.state() == NodeState.MAINTENANCE).isPresent()) {
      return "The primary is in maintenance. End that to allow a change of primary.";
    }
    return operation == SuggestedAction.FAIL_OVER && !cluster.promotable()
        ? "No standby can be promoted. Start or repair one to allow a failover."
        : sentence;
  }
}
