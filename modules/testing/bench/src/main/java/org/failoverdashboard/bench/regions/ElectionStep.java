package org.failoverdashboard.bench.regions;

import java.util.List;
import java.util.Objects;
import org.failoverdashboard.group.domain.DatabaseStatus.Role;
import org.failoverdashboard.group.domain.Epoch;
import org.failoverdashboard.group.domain.Epoch.Phase;
import org.failoverdashboard.group.domain.GroupState;
import org.failoverdashboard.group.domain.GroupView;
import org.failoverdashboard.group.domain.Member;

/** The moments at which {@link ElectionScenario} injects a fault. */
enum ElectionStep {
  BEGUN(Phase.ELECTION),
  REPORTED(Phase.ELECTION),
  ELECTED(Phase.PROMOTION),
  PROMOTED(Phase.PROMOTION),
  /** Both standbys have part of the new timeline's first segment, but not yet the fork. */
  STREAMING(Phase.PROMOTION),
  CONFIRMED(Phase.CONFIRMED),
  REBUILD(Phase.CONFIRMED);

  final Phase phase;

  ElectionStep(Phase phase) {
    this.phase = phase;
  }

  /**
   * @param offset the victim's position after the winner in the list of members
   */
  record Target(ElectionStep step, long epoch, int offset) {
    /** Before the result, the switchover's target or the crashed primary is the likely winner. */
    Member victim(GroupState state) {
      String winner = Objects.requireNonNullElse(state.switchoverTarget(), state.epoch().primary());
      return state.members().get((state.memberIds().indexOf(winner) + offset) % GroupState.SIZE);
    }

    boolean matches(Epoch current) {
      return current.number() == epoch && current.phase() == step.phase;
    }

    boolean isReached(GroupView view, String self) {
      Epoch current = view.state().epoch();
      List<String> reported =
          current.voters().stream().filter(it -> view.has(it, Role.DETACHED)).toList();
      boolean majority = Epoch.isMajority(reported, current.voters());
      return matches(current)
          && victim(view.state()).id().equals(self)
          && switch (step) {
            case BEGUN -> !majority && !reported.contains(self);
            case REPORTED -> majority && reported.contains(self);
            case ELECTED -> view.has(current.primary(), Role.DETACHED);
            case PROMOTED -> view.has(current.primary(), Role.PROMOTED);
            case CONFIRMED -> true;
            // Only the files show these steps.
            case STREAMING, REBUILD -> false;
          };
    }
  }
}
