package org.failoverdashboard.web.page;

import jakarta.enterprise.context.ApplicationScoped;
import jakarta.inject.Inject;
import jakarta.servlet.ServletException;
import jakarta.servlet.http.HttpServletRequest;
import jakarta.servlet.http.HttpServletResponse;
import java.io.IOException;
import java.util.UUID;
import org.failoverdashboard.history.api.HistoryUnavailableException;
import org.failoverdashboard.history.api.incidents.Incidents;
import org.failoverdashboard.regions.api.ControlDatabaseException;
import org.failoverdashboard.regions.api.inventory.Inventory;
import org.failoverdashboard.web.access.Caller;
import org.failoverdashboard.web.access.SeenRegions;
import org.failoverdashboard.web.act.Moves;

/** Resolves the cluster, node, region or incident named in a page URL. */
@ApplicationScoped
public class Subjects {
  static final String MISTYPED =
      "It may have been deleted, or the URL is mistyped. Names are case-sensitive.";

  @Inject private Inventory inventory;
  @Inject private Incidents incidents;
  @Inject private Moves moves;
  @Inject private Caller caller;
  @Inject private SeenRegions seen;

  Subject cluster(String name) {
    return inventory.cluster(name).isPresent()
        ? Subject.of("/cluster.xhtml", name)
        : Subject.missing("There is no cluster called " + name, MISTYPED);
  }

  Subject node(String cluster, String name) {
    boolean there =
        inventory.cluster(cluster).stream()
            .flatMap(found -> found.nodes().stream())
            .anyMatch(node -> node.name().equals(name));
    return there
        ? cluster(cluster)
        : Subject.missing("There is no node called " + name + " in cluster " + cluster, MISTYPED);
  }

  Subject region(String code) {
    return seen.sees(code)
            && inventory.regions().stream().anyMatch(region -> region.code().equals(code))
        ? Subject.of("/region.xhtml", code)
        : Subject.missing("There is no region with the code " + code, MISTYPED);
  }

  Subject move(String id) {
    return ordered(id)
        ? Subject.of("/move.xhtml", id)
        : Subject.missing(
            "There is no region operation " + id,
            "The URL may be incomplete. Each region's page lists its operations.");
  }

  /** Assumes that the operation exists while the control database is unavailable. */
  private boolean ordered(String id) {
    try {
      return moves.exists(UUID.fromString(id));
    } catch (IllegalArgumentException noId) {
      return false;
    } catch (ControlDatabaseException | HistoryUnavailableException unknown) {
      return true;
    }
  }

  Subject incident(String id) {
    return recorded(id)
        ? Subject.of("/incident.xhtml", id)
        : Subject.missing(
            "There is no incident " + id,
            "The URL may be incomplete. All incidents are listed under Incidents.");
  }

  /** Assumes that the incident exists while the history is unavailable. */
  private boolean recorded(String id) {
    try {
      return incidents
          .incident(UUID.fromString(id))
          .filter(incident -> caller.visible().sees(incident.cluster()))
          .isPresent();
    } catch (IllegalArgumentException noId) {
      return false;
    } catch (HistoryUnavailableException unknown) {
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
  record Subject(String view, String name, String missing, String advice) {
    static Subject of(String view, String name) {
      return new Subject(view, name, "", "");
    }

    static Subject missing(String what, String advice) {
      return new Subject("/missing.xhtml", "", what, advice);
    }

    /** This subject on another view; what is missing stays missing. */
    Subject at(String other) {
      return missing.isEmpty() ? new Subject(other, name, "", "") : this;
    }

    void show(HttpServletRequest request, HttpServletResponse response)
        throws ServletException, IOException {
      request.setAttribute("subject", name);
      if (!missing.isEmpty()) {
        response.setStatus(HttpServletResponse.SC_NOT_FOUND);
        request.setAttribute("missing", missing);
        request.setAttribute("advice", advice);
      }
      request.getRequestDispatcher(view).forward(request, response);
    }
  }
}
