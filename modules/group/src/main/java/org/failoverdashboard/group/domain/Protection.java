package org.failoverdashboard.group.domain;

import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;
import org.failoverdashboard.group.domain.DatabaseStatus.Role;

/**
 * Decides from the members' checks whether the group survives a loss, and gives the causes if it
 * does not.
 */
record Protection(GroupView view) {

  boolean holds() {
    return view.toleratesLoss() && causes().isEmpty();
  }

  boolean isAvailable() {
    return view.hasWritablePrimary() && !view.commitsFail();
  }

  boolean survivesLossOf(Member member) {
    return view.othersOf(
        member.id(), it -> problems(view.state().member(it).orElseThrow()).isEmpty());
  }

  /** Has the same order on every member. */
  List<String> causes() {
    List<Member> members = view.state().members();
    return Stream.concat(
            members.stream().flatMap(it -> problems(it).stream()),
            members.stream().flatMap(it -> brokenLinks(it).stream()))
        .distinct()
        .toList();
  }

  List<String> problems(Member member) {
    Heartbeat heartbeat = view.heartbeats().get(member.id());
    if (heartbeat == null) {
      return List.of(
          "%s does not respond at %s; start it or replace it."
              .formatted(member.name(), member.address()));
    }
    return Stream.concat(
            heartbeat.health().problems().stream(),
            lostWal(member)
                .or(() -> databaseProblem(heartbeat).map(it -> it.formatted(member.name())))
                .stream())
        .toList();
  }

  List<String> brokenLinks(Member member) {
    Heartbeat heartbeat = view.heartbeats().get(member.id());
    return view.state().members().stream()
        .filter(it ->
            heartbeat != null
                && heartbeat.misses(it.id())
                && view.heartbeats().containsKey(it.id()))
        .map(it ->
            "%s gets no heartbeats from %s at %s; check the network between them."
                .formatted(member.name(), it.name(), it.address()))
        .toList();
  }

  private Optional<String> lostWal(Member member) {
    Position report = view.reports().get(member.id());
    Position highest = view.knownWal().highest().get(member.id());
    if (report == null || highest == null || !report.isBefore(highest)) {
      return Optional.empty();
    }
    return Optional.of(
        "%s has lost WAL: it is at %s, but had reached %s. An election needs both other members. If one is lost for good, stop all members and run failover group recover on an intact one."
            .formatted(member.name(), report.describe(), highest.describe()));
  }

  /** Returns a sentence with a placeholder for the member's name. */
  private Optional<String> databaseProblem(Heartbeat heartbeat) {
    DatabaseStatus database = heartbeat.database();
    return switch (database.epoch() == view.state().epoch().number()
        ? database.role()
        : Role.STARTING) {
      case PRIMARY, STANDBY -> commitProblem(heartbeat);
      case STARTING, DETACHED -> Optional.of("%s is changing its role.");
      case PROMOTED -> Optional.of("%s refuses clients until a standby confirms its WAL.");
      case REBUILDING -> Optional.of("%s is rebuilding its copy of the control database.");
      case CATCHING_UP -> Optional.of("%s is catching up.");
      case UNAVAILABLE ->
          Optional.of(
              database.error().isEmpty()
                  ? "%s is stopping or has no data."
                  : "PostgreSQL has failed on %s; see its error.");
    };
  }

  private Optional<String> commitProblem(Heartbeat heartbeat) {
    Health.Commits commits = heartbeat.health().commits();
    Epoch epoch = view.state().epoch();
    if (commits.are(TimedCheck.Result.PASSING, epoch)) {
      return Optional.empty();
    }
    return Optional.of(
        commits.are(TimedCheck.Result.FAILING, epoch)
            ? "Test commits from %s fail or are too slow for a failover; check the disks and the network."
            : "%s has not made a test commit yet.");
  }
}
