package org.failoverdashboard.web.live.status;

import jakarta.enterprise.context.ApplicationScoped;
import jakarta.inject.Inject;
import jakarta.ws.rs.GET;
import jakarta.ws.rs.Path;
import jakarta.ws.rs.Produces;
import jakarta.ws.rs.core.MediaType;
import java.util.List;
import org.eclipse.microprofile.openapi.annotations.Operation;
import org.eclipse.microprofile.openapi.annotations.tags.Tag;
import org.failoverdashboard.access.api.VisibleClusters;
import org.failoverdashboard.web.access.Caller;

/** REST resource that lists the Failover Dashboard instances. */
@Path("instances")
@Produces(MediaType.APPLICATION_JSON)
@Tag(name = "Live state")
@ApplicationScoped
public class InstancesResource {
  @Inject private InstanceStatusService instanceStatus;
  @Inject private Caller caller;

  @GET
  @Operation(summary = "List the instances, the leader, and each instance's view of every cluster")
  public List<InstanceStatus> instances() {
    VisibleClusters visibleClusters = caller.visible();
    return instanceStatus.now().stream()
        .map(instance -> instance.restrictTo(visibleClusters))
        .toList();
  }
}
