package org.failoverdashboard.failover.api;

import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.failoverdashboard.core.api.ProposedFailover;
import org.failoverdashboard.core.api.ResumePreview;
import org.failoverdashboard.core.api.Site;
import org.failoverdashboard.regions.api.inventory.Cluster;
import org.failoverdashboard.regions.api.inventory.ClusterId;
import org.failoverdashboard.regions.api.inventory.Node;

/**
 * Predicts failover decisions by applying the rules to a hypothetical failure. Reads only memory
 * and changes nothing.
 */
public interface PredictionService {
  /** Predicts the decision if the primary failed now; empty if the cluster is not monitored yet. */
  Optional<FailoverPrediction> primaryLost(ClusterId cluster);

  /** Predicts the decision for each cluster with a node in the region, if the region failed now. */
  List<FailoverPrediction> regionLost(String region);

  /**
   * Like {@link #regionLost}, but the instances and the control database continue, as in a drill.
   */
  List<FailoverPrediction> nodesLost(String region);

  /** Returns whether the control database could not commit if the site failed now. */
  boolean losesControlDatabase(Site site);

  /** Returns the failover that awaits approval now, if there is one. */
  Optional<ProposedFailover> proposal(ClusterId cluster);

  /** Predicts the effect of resuming the cluster now. */
  ResumePreview resume(Cluster cluster);

  /** Describes the effect of pausing the cluster now. */
  ResumePreview pause(Cluster cluster);

  /** Predicts the effect of starting or ending the maintenance of a node now. */
  ResumePreview maintenance(Cluster cluster, Node node, boolean start);

  /**
   * Assesses every monitored cluster. Considers the circuit breaker only if it has tripped:
   * predicting that for each cluster would take quadratic time.
   */
  Map<ClusterId, ClusterAssessment> assessAll();

  /** Returns whether {@link #assessAll} would find the cluster ready. Cheap during an outage. */
  boolean isReady(ClusterId cluster);

  /**
   * Assesses a cluster and predicts each kind of failure of its primary. All results come from the
   * same observations, because the best candidate can change with every probe.
   */
  ScopedAssessment assessByScope(ClusterId cluster);

  /**
   * An assessment with a prediction for each kind of failure.
   *
   * @param predictions empty if the assessment has no explanation
   */
  record ScopedAssessment(ClusterAssessment assessment, List<ScopedPrediction> predictions) {}

  /**
   * @param site what fails; the primary's region for a process or host
   */
  record ScopedPrediction(FailureScope scope, Site site, FailoverPrediction prediction) {}
}
