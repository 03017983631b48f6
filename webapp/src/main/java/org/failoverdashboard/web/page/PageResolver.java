package org.failoverdashboard.web.page;

import jakarta.enterprise.context.ApplicationScoped;
import jakarta.inject.Inject;
import jakarta.servlet.ServletException;
import jakarta.servlet.http.HttpServletRequest;
import jakarta.servlet.http.HttpServletResponse;
import java.io.IOException;
import java.util.UUID;
import org.failoverdashboard.common.ControlDatabaseException;
import org.failoverdashboard.history.api.HistoryUnavailableException;
import org.failoverdashboard.history.api.incidents.IncidentService;
import org.failoverdashboard.regions.api.inventory.Inventory;
import org.failoverdashboard.web.access.Caller;
import org.failoverdashboard.web.access.VisibleRegions;
import org.failoverdashboard.web.operations.RegionMoveFinder;

/** Resolves the cluster, node, region or incident named in a page URL. */
@ApplicationScoped
public class PageResolver {
  static final String NOT_FOUND_ADVICE =
      "It may have been deleted, or the URL is mistyped. Names are case-sensitive.";

  @Inject private Inventory inventory;
  @Inject private IncidentService incidentService;
  @Inject private RegionMoveFinder regionMoveFinder;
  @Inject private Caller caller;
  @Inject private VisibleRegions visibleRegions;

  ResolvedPage cluster(String name) {
    return inventory.cluster(name).isPresent()
        ? ResolvedPage.of("/cluster.xhtml", name)
        : ResolvedPage.missing("There is no cluster called " + name, NOT_FOUND_ADVICE);
  }

  ResolvedPage node(String cluster, String name) {
    return inventory.cluster(cluster).flatMap(it -> it.node(name)).isPresent()
        ? cluster(cluster)
        : ResolvedPage.missing(
            "There is no node called " + name + " in cluster " + cluster, NOT_FOUND_ADVICE);
  }

  ResolvedPage region(String code) {
    return visibleRegions.sees(code)
            && inventory.regions().stream().anyMatch(region -> region.code().equals(code))
        ? ResolvedPage.of("/region.xhtml", code)
        : ResolvedPage.missing("There is no region with the code " + code, NOT_FOUND_ADVICE);
  }

  ResolvedPage move(String id) {
    return moveExists(id)
        ? ResolvedPage.of("/move.xhtml", id)
        : ResolvedPage.missing(
            "There is no region operation " + id,
            "The URL may be incomplete. Each region's page lists its operations.");
  }

  /** Assumes that the operation exists while the control database is unavailable. */
  private boolean moveExists(String id) {
    try {
      return regionMoveFinder.exists(UUID.fromString(id));
    } catch (IllegalArgumentException invalidId) {
      return false;
    } catch (ControlDatabaseException | HistoryUnavailableException unavailable) {
      return true;
    }
  }

  ResolvedPage incident(String id) {
    return incidentExists(id)
        ? ResolvedPage.of("/incident.xhtml", id)
        : ResolvedPage.missing(
            "There is no incident " + id,
            "The URL may be incomplete. All incidents are listed under Incidents.");
  }

  /** Assumes that the incident exists while the history is unavailable. */
  private boolean incidentExists(String id) {
    try {
      return incidentService
          .incident(UUID.fromString(id))
          .filter(incident -> caller.visible().sees(incident.cluster()))
          .isPresent();
    } catch (IllegalArgumentException invalidId) {
      return false;
    } catch (HistoryUnavailableException unavailable) {
      return true;
    }
  }

  /**
   * The view and resource that a URL resolves to.
   *
   * @param view the Faces view
   * @param name the cluster, region or incident; empty for other pages
   * @param missing the not-found message; empty if the resource exists
   * @param advice what the user can do about a missing resource
   */
  record ResolvedPage(String view, String name, String missing, String advice) {
    static ResolvedPage of(String view, String name) {
      return new ResolvedPage(view, name, "", "");
    }

    static ResolvedPage missing(String message, String advice) {
      return new ResolvedPage("/missing.xhtml", "", message, advice);
    }

    /** This subject on another view; what is missing stays missing. */
    ResolvedPage withView(String other) {
      return missing.isEmpty() ? new ResolvedPage(other, name, "", "") : this;
    }

    void render(HttpServletRequest request, HttpServletResponse response)
        throws ServletException, IOException {
      request.setAttribute("subject", name);
      FormResult.take(request, response)
          .ifPresent(it -> request.setAttribute(FormResult.class.getName(), it));
      if (!missing.isEmpty()) {
        response.setStatus(HttpServletResponse.SC_NOT_FOUND);
        request.setAttribute("missing", missing);
        request.setAttribute("advice", advice);
      }
      request.getRequestDispatcher(view).forward(request, response);
    }
  }
}
