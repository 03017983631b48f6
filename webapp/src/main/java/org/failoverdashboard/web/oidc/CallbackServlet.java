package org.failoverdashboard.web.oidc;

import com.nimbusds.openid.connect.sdk.claims.IDTokenClaimsSet;
import com.nimbusds.openid.connect.sdk.claims.SessionID;
import jakarta.inject.Inject;
import jakarta.servlet.annotation.WebServlet;
import jakarta.servlet.http.HttpServlet;
import jakarta.servlet.http.HttpServletRequest;
import jakarta.servlet.http.HttpServletResponse;
import java.io.IOException;
import java.net.URI;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Collectors;
import org.failoverdashboard.access.api.ExternalPeople;
import org.failoverdashboard.access.api.ExternalPerson;
import org.failoverdashboard.access.api.Identity;
import org.failoverdashboard.access.api.Sessions.Origin;
import org.failoverdashboard.regions.api.ControlDatabaseException;
import org.failoverdashboard.regions.api.secrets.Sealer;
import org.failoverdashboard.regions.api.time.Time;
import org.failoverdashboard.web.company.CompanyPeople;
import org.failoverdashboard.web.company.RefusedException;
import org.failoverdashboard.web.company.SignInRefusal;
import org.failoverdashboard.web.oidc.Oidc.Ready;
import org.failoverdashboard.web.problem.PlainPage;
import org.failoverdashboard.web.problem.Problems;
import org.failoverdashboard.web.security.AccessEvents;
import org.failoverdashboard.web.security.BrowserSessions;
import org.failoverdashboard.web.security.Turnstile;
import org.jspecify.annotations.Nullable;

/**
 * Completes an OIDC sign-in when the identity provider redirects the browser back. Each request
 * waits for the provider and the control database, so concurrency is limited.
 */
@WebServlet(CallbackServlet.PATH)
public class CallbackServlet extends HttpServlet {
  static final String PATH = "/oidc/callback";

  private static final long serialVersionUID = 1;
  private static final int MOST = 12;
  private static final int MOST_OF_ONE = 6;

  private final transient Turnstile turnstile = new Turnstile(MOST, MOST_OF_ONE);

  @Inject private transient Oidc oidc;
  @Inject private transient Sealer sealer;
  @Inject private transient ExternalPeople people;
  @Inject private transient BrowserSessions sessions;
  @Inject private transient AccessEvents events;
  @Inject private transient Time time;
  @Inject private transient ProviderRefusals refusals;

  @Override
  protected void doGet(HttpServletRequest request, HttpServletResponse response)
      throws IOException {
    Optional<Ready> ready = oidc.ready();
    if (ready.isEmpty()) {
      response.sendError(HttpServletResponse.SC_NOT_FOUND);
      return;
    }
    try {
      String next = arrive(ready.get(), request, response);
      String to = next.isEmpty() ? request.getContextPath() + "/" : next;
      PlainPage.goOn(to, "You are signed in. Continue", request, response);
    } catch (RefusedException refused) {
      refusals.tell(refused, ready.get().settings().issuer(), request, response);
    }
  }

  private String arrive(Ready ready, HttpServletRequest request, HttpServletResponse response)
      throws RefusedException {
    String address = request.getRemoteAddr();
    if (!turnstile.enter(address)) {
      throw new RefusedException(SignInRefusal.BUSY, "too many concurrent sign-ins");
    }
    try {
      return signIn(ready, request, response);
    } catch (ControlDatabaseException away) {
      throw new RefusedException(SignInRefusal.DATABASE_AWAY, String.valueOf(away.getMessage()));
    } catch (RuntimeException failed) {
      if (Problems.isDatabaseAway(failed)) {
        throw new RefusedException(
            SignInRefusal.DATABASE_AWAY, "The control database is unavailable");
      }
      throw failed;
    } finally {
      turnstile.leave(address);
    }
  }

  /** Starts a session and returns the redirect path; empty for the overview. */
  private String signIn(Ready ready, HttpServletRequest request, HttpServletResponse response)
      throws RefusedException {
    Journey journey =
        Journey.take(sealer, request, response)
            .orElseThrow(() ->
                new RefusedException(
                    SignInRefusal.STALE, "No sign-in was started in this browser"));
    URI back = ready.address(PATH, request);
    var answer = journey.answer(ready, back, brought(request), time.now());
    var proved =
        ready.exchange().exchange(ready.provider(), answer.getAuthorizationCode(), journey, back);
    Identity who = CompanyPeople.admitted(people.arrived(vouched(ready, proved, people)));
    sessions.beginVouched(who, ready.settings().life(), origin(proved), request, response);
    events.signedIn(who, request.getRemoteAddr());
    return journey.next();
  }

  /** Maps the claims to a user. If the user no longer has a role, their sessions are ended. */
  static ExternalPerson vouched(Ready ready, CodeExchange.Proved proved, ExternalPeople known)
      throws RefusedException {
    try {
      return ready.claims().vouched(proved);
    } catch (RefusedException refused) {
      if (refused.refusal() == SignInRefusal.NO_ROLE) {
        IDTokenClaimsSet claims = proved.claims();
        known.lostAllRights(claims.getIssuer().getValue(), claims.getSubject().getValue());
      }
      throw refused;
    }
  }

  private static Origin origin(CodeExchange.Proved proved) {
    IDTokenClaimsSet claims = proved.claims();
    @Nullable SessionID session = claims.getSessionID();
    return new Origin(
        claims.getIssuer().getValue(),
        claims.getSubject().getValue(),
        session == null ? null : session.getValue(),
        proved.token());
  }

  private static Map<String, List<String>> brought(HttpServletRequest request) {
    return request.getParameterMap().entrySet().stream()
        .collect(Collectors.toMap(Map.Entry::getKey, each -> List.of(each.getValue())));
  }
}
