package org.failoverdashboard.bench.campaign;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import org.failoverdashboard.bench.campaign.EditPlan.Moment;
import org.failoverdashboard.bench.campaign.Evidence.Edit;
import org.failoverdashboard.bench.campaign.Evidence.Fault;
import org.failoverdashboard.bench.campaign.Evidence.Outcome;
import org.failoverdashboard.bench.campaign.Evidence.Promotion;
import org.failoverdashboard.bench.campaign.Evidence.Request;
import org.failoverdashboard.bench.campaign.Evidence.Route;
import org.failoverdashboard.bench.campaign.Evidence.Write;
import org.failoverdashboard.bench.campaign.Shape.Durability;
import org.failoverdashboard.bench.campaign.Shape.Manual;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** n1 starts as the primary. n2 is at home too, and n3 and n4 are in the second site. */
final class ApprovalCheckerTest {
  private final List<Write> writes = new ArrayList<>(List.of(commit(0, "n1", 1)));
  private final List<Promotion> promotions = new ArrayList<>();
  private final List<Request> requests = new ArrayList<>();
  private final List<Edit> edits = new ArrayList<>();
  private final List<Fault> faults =
      new ArrayList<>(List.of(new Fault(FaultKind.REGION_LOSS, List.of("n1", "n2"), 1, 9)));

  /** Each step is a promotion in a log (p), a first commit (c), a request (r) or a move (m). */
  @ParameterizedTest
  @CsvSource({
    "OTHER_DOMAINS, p2 c2, 0",
    "OTHER_DOMAINS, p3 c3, 1",
    "OTHER_DOMAINS, p3, 1",
    "OTHER_DOMAINS, c3, 1",
    "OTHER_DOMAINS, r3 p3 c3, 0",
    "OTHER_DOMAINS, r4 p3, 1",
    "OTHER_DOMAINS, p3 r3, 1",
    "OTHER_DOMAINS, r3 p3 p4, 0",
    "OTHER_DOMAINS, r3 p3 p1, 1",
    "OTHER_DOMAINS, r3 p3 r1 p1 p3, 1",
    "OTHER_DOMAINS, m3 p3, 0",
    "OTHER_DOMAINS, m2 p3, 1",
    "PROMOTION, m3 p3, 1",
    "PROMOTION, r3 p3 p4, 1",
    "PROMOTION, r3 p3 p1, 0",
    "NONE, p3, 0"
  })
  void promotionAcrossSitesNeedsItsOwnRequest(Manual manual, String steps, int violations) {
    long time = 0;
    for (String step : steps.split(" ", -1)) {
      String node = "n" + step.charAt(1);
      time++;
      switch (step.charAt(0)) {
        case 'p' -> promotions.add(new Promotion(time, node));
        case 'c' -> writes.add(commit(time, node, 2));
        case 'r' -> requests.add(new Request(node, true, time, time, ""));
        default -> edits.add(edit(EditKind.MOVE_NODE, node, time));
      }
    }
    assertThat(checker(manual).unapprovedPromotions()).hasSize(violations);
  }

  @ParameterizedTest
  @CsvSource({
    "'', USE_HOST_NAME, false, 0",
    "refused, USE_HOST_NAME, false, 1",
    "refused, DELETE_NODE, false, 0",
    "refused, USE_HOST_NAME, true, 0"
  })
  void commandMustWorkUnlessSomethingInterferes(
      String error, EditKind edit, boolean secondFault, int violations) {
    requests.add(new Request("n3", true, 5, 6, error));
    edits.add(edit(edit, "n4", 3));
    if (secondFault) {
      faults.add(new Fault(FaultKind.CRASH, List.of("n4"), 3, 4));
    }
    assertThat(checker(Manual.OTHER_DOMAINS).failedRequests()).hasSize(violations);
  }

  private ApprovalChecker checker(Manual manual) {
    return new ApprovalChecker(
        new Evidence(
            new Shape(1, 18, List.of(1, 1, 2, 2), Durability.NODE, Set.of(), manual),
            0,
            10,
            faults,
            edits,
            writes,
            List.of(),
            List.of(),
            List.of(),
            List.of(),
            List.of(),
            requests,
            new Outcome("", List.of(), promotions, 0, 0)));
  }

  private static Write commit(long time, String node, int timeline) {
    return new Write(time, Route.DIRECT, time, time, node, timeline);
  }

  private static Edit edit(EditKind kind, String node, long time) {
    return new Edit(kind, Moment.DURING, node, time, time, 200, "", List.of(), Evidence.OPEN);
  }
}
