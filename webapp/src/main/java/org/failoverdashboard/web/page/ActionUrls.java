package org.failoverdashboard.web.page;

import jakarta.faces.application.ViewHandler;
import jakarta.faces.application.ViewHandlerWrapper;
import jakarta.faces.context.FacesContext;
import jakarta.servlet.RequestDispatcher;

/**
 * Makes forms post to the public URL instead of the view behind it. A page therefore keeps its URL
 * after a validation error and can be reloaded.
 */
public class ActionUrls extends ViewHandlerWrapper {
  public ActionUrls(ViewHandler wrapped) {
    super(wrapped);
  }

  @Override
  public String getActionURL(FacesContext context, String viewId) {
    Object originalUri =
        context.getExternalContext().getRequestMap().get(RequestDispatcher.FORWARD_REQUEST_URI);
    boolean sameView =
        context.getViewRoot() != null && viewId.equals(context.getViewRoot().getViewId());
    return sameView && originalUri instanceof String originalAddress
        ? originalAddress
        : super.getActionURL(context, viewId);
  }
}
