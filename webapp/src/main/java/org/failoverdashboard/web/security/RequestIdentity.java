package org.failoverdashboard.web.security;

import jakarta.security.enterprise.CallerPrincipal;
import jakarta.servlet.http.HttpServletRequest;
import java.security.Principal;
import java.util.Optional;
import org.failoverdashboard.access.api.Identity;
import org.jspecify.annotations.Nullable;

/** Attaches the authenticated identity to a request. */
public final class RequestIdentity {
  private static final String REQUEST_ATTRIBUTE = RequestIdentity.class.getName();

  /** Carries the identity to WebSockets, which outlive the request. */
  private static final class IdentityPrincipal extends CallerPrincipal {
    private static final long serialVersionUID = 1;

    private final transient Identity identity;

    private IdentityPrincipal(Identity identity) {
      super(identity.principal());
      this.identity = identity;
    }
  }

  private RequestIdentity() {}

  /** Attaches the identity and returns its container principal. */
  static CallerPrincipal attach(Identity identity, HttpServletRequest request) {
    request.setAttribute(REQUEST_ATTRIBUTE, identity);
    return new IdentityPrincipal(identity);
  }

  /** Returns the request's identity, or empty on a public path. */
  public static Optional<Identity> in(HttpServletRequest request) {
    return Optional.ofNullable((Identity) request.getAttribute(REQUEST_ATTRIBUTE));
  }

  /** Returns the identity as of authentication, or empty if the container created the principal. */
  public static Optional<Identity> fromPrincipal(@Nullable Principal principal) {
    return principal instanceof IdentityPrincipal identityPrincipal
        ? Optional.of(identityPrincipal.identity)
        : Optional.empty();
  }
}
