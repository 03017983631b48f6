package org.failoverdashboard.web.remote;

import jakarta.annotation.security.RolesAllowed;
import jakarta.enterprise.context.RequestScoped;
import jakarta.inject.Inject;
import jakarta.ws.rs.GET;
import jakarta.ws.rs.Path;
import jakarta.ws.rs.core.Context;
import jakarta.ws.rs.core.SecurityContext;
import org.eclipse.microprofile.jwt.JsonWebToken;

/** Resources that are restricted by the roles in the token. */
@RequestScoped
@Path("/")
public class OrdersResource {
  @Inject private JsonWebToken token;

  /** Whom the container took the caller for. */
  @GET
  @Path("seen")
  @RolesAllowed("viewer")
  public String seen(@Context SecurityContext caller) {
    return caller.getUserPrincipal().getName() + " by " + token.getTokenID();
  }

  /** Only for who may operate that cluster. */
  @GET
  @Path("operated")
  @RolesAllowed("operator:orders")
  public String operated() {
    return token.getName() + " in " + token.getGroups();
  }
}
