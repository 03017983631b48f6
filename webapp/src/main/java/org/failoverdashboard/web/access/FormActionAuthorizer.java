package org.failoverdashboard.web.access;

import jakarta.el.MethodExpression;
import jakarta.enterprise.inject.spi.CDI;
import jakarta.faces.component.ActionSource;
import jakarta.faces.context.ExternalContext;
import jakarta.faces.context.FacesContext;
import jakarta.faces.event.ActionEvent;
import jakarta.faces.event.ActionListener;
import jakarta.servlet.http.HttpServletRequest;
import jakarta.servlet.http.HttpServletResponse;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.util.Optional;
import org.failoverdashboard.access.api.Identity;
import org.failoverdashboard.web.access.Authorizer.AccessDecision;
import org.failoverdashboard.web.problem.ProblemWriter;
import org.failoverdashboard.web.security.RequestIdentity;
import org.jspecify.annotations.Nullable;

/**
 * Authorizes each Faces form action by the name of the method that it would call. Faces
 * instantiates this class, so it looks up its CDI beans itself.
 */
public class FormActionAuthorizer implements ActionListener {
  /** The only action allowed before sign-in. */
  private static final String SIGN_IN_ACTION = "signInPage.enter";

  private final ActionListener wrappedListener;

  public FormActionAuthorizer(ActionListener wrappedListener) {
    this.wrappedListener = wrappedListener;
  }

  @Override
  public void processAction(ActionEvent event) {
    String actionName = actionName(event);
    if (actionName.equals(SIGN_IN_ACTION) || isAllowed(actionName)) {
      FacesContext.getCurrentInstance().getAttributes().put(FormActionAuthorizer.class, true);
      wrappedListener.processAction(event);
      return;
    }
    FacesContext faces = FacesContext.getCurrentInstance();
    ExternalContext context = faces.getExternalContext();
    try {
      CDI.current()
          .select(ProblemWriter.class)
          .get()
          .writeNegotiated(
              AccessDeniedResponses.forbidden(
                  CDI.current()
                      .select(PermissionHolders.class)
                      .get()
                      .advice(PermissionTable.action(actionName), pageSubject())),
              (HttpServletRequest) context.getRequest(),
              (HttpServletResponse) context.getResponse());
    } catch (IOException failure) {
      throw new UncheckedIOException(failure);
    }
    faces.responseComplete();
  }

  /** Returns whether this request ran an action. */
  public static boolean hasRun(FacesContext faces) {
    return faces.getAttributes().containsKey(FormActionAuthorizer.class);
  }

  private static boolean isAllowed(String action) {
    ExternalContext context = FacesContext.getCurrentInstance().getExternalContext();
    Optional<Identity> identity = RequestIdentity.in((HttpServletRequest) context.getRequest());
    return identity.isPresent()
        && CDI.current()
                .select(Authorizer.class)
                .get()
                .check(identity.get(), PermissionTable.action(action), action, pageSubject())
            == AccessDecision.ALLOWED;
  }

  /** Returns the subject of the form's page, such as a cluster name, or null. */
  private static @Nullable String pageSubject() {
    ExternalContext context = FacesContext.getCurrentInstance().getExternalContext();
    Object subject = ((HttpServletRequest) context.getRequest()).getAttribute("subject");
    return subject == null ? null : subject.toString();
  }

  /** {@code nodePage.save}; empty where nothing would be called. */
  private static String actionName(ActionEvent event) {
    if (event.getComponent() instanceof ActionSource source) {
      MethodExpression expression = source.getActionExpression();
      String text = expression == null ? "" : expression.getExpressionString();
      return text.startsWith("#{") ? text.substring(2, text.length() - 1) : text;
    }
    return "";
  }
}
