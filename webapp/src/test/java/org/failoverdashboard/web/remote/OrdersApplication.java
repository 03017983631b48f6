package org.failoverdashboard.web.remote;

import jakarta.ws.rs.ApplicationPath;
import jakarta.ws.rs.core.Application;
import java.util.Set;
import org.eclipse.microprofile.auth.LoginConfig;

/** Another program of the company: it knows nothing of this one but where its keys are. */
@LoginConfig(authMethod = "MP-JWT", realmName = "company")
@ApplicationPath("/")
public class OrdersApplication extends Application {
  @Override
  public Set<Class<?>> getClasses() {
    return Set.of(OrdersResource.class);
  }
}
