package org.failoverdashboard.web.live.status;

import jakarta.enterprise.context.ApplicationScoped;
import jakarta.inject.Inject;
import jakarta.ws.rs.GET;
import jakarta.ws.rs.Path;
import jakarta.ws.rs.Produces;
import jakarta.ws.rs.core.MediaType;
import org.eclipse.microprofile.openapi.annotations.Operation;
import org.eclipse.microprofile.openapi.annotations.tags.Tag;
import org.failoverdashboard.common.GroupStatus;
import org.failoverdashboard.monitoring.api.sharing.GroupMonitor;
import org.jspecify.annotations.Nullable;

/** REST resource for the members of a highly available installation. */
@Path("group")
@Produces(MediaType.APPLICATION_JSON)
@Tag(name = "Live state")
@ApplicationScoped
public class GroupResource {
  public record GroupMembership(@Nullable GroupStatus group) {}

  @Inject private GroupMonitor monitor;

  @GET
  @Operation(summary = "Show the members of the group, and whether it survives the loss of one")
  public GroupMembership group() {
    return new GroupMembership(monitor.status().orElse(null));
  }
}
