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

/** Finds what the address of a page is about. */
@ApplicationScoped
public class Subjects {
  static final String MISTYPED =
      "It may have been deleted, or the address is mistyped. Names count upper and lower case.";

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
            "There is no move " + id,
            "The address may be cut off. The page of a region leads to its moves.");
  }

  /** While nobody can tell, the page shows itself what it can. */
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
            "The address may be cut off. All incidents are listed under Incidents.");
  }

  /** While nobody can tell, the page shows itself what it can. */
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
   * What an address leads to.
   *
   * @param view the Faces view that shows it
   * @param name of the cluster, region or incident it is about; empty where it is about no single
   *     one
   * @param missing what is wrong with the address, a sentence; empty when nothing is
   * @param advice what to do about it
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
