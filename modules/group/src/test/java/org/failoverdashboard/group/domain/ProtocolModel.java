package org.failoverdashboard.group.domain;

import java.util.ArrayDeque;
import java.util.Deque;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;

/**
 * Explores every interleaving of the protocol's steps up to the result of the last election, with
 * the real {@link Epoch} rules. Raft is one committed state, which each member learns late or
 * misses. A partition is a step that is not taken.
 *
 * <p>WAL is a string with two characters for each record: its kind and its epoch. The kinds are end
 * of recovery (p), marker row (m) and client write (w).
 *
 * <p>WAL can shrink. A standby receives the segment of a fork again, into a file that hides the
 * earlier one until the transfer passes the fork.
 */
final class ProtocolModel {
  /** A rule that a test can remove. */
  enum Rule {
    MAJORITY_OF_REPORTS,
    RANK_BY_MARKER,
    MARKER_BEFORE_CLIENTS,
    STOP_RECEIVING,
    REMEMBER_EPOCH,
    FOLLOW_ONLY_A_PREFIX,
    NO_REPORT_WITHOUT_DATA,
    MAJORITY_OF_FORMER_VOTERS,
    SYNCHRONOUS_COMMIT,
    COMPLETE_PARTIAL_SEGMENT,
    NO_REPORT_AFTER_LOST_WAL
  }

  record Result(int states, Optional<String> counterexample) {}

  private static final List<String> IDS = List.of("a", "b", "c", "d");

  /**
   * @param wal null after the loss of its data
   * @param known the epoch in which it acts; null while it is detached
   * @param report stays with the Raft leader, whatever happens to the member afterwards
   * @param highest what it stored before it attached; tracked only if WAL can shrink
   */
  private record Host(
      String wal, long attached, Epoch known, boolean writing, Position report, KnownWal highest) {
    Host remembering(String id) {
      return new Host(
          wal, attached, known, writing, report, highest.merge(Map.of(id, position(this))));
    }

    Host with(String newWal, long newAttached) {
      return new Host(newWal, newAttached, known, writing, report, highest);
    }

    Host learning(Epoch epoch) {
      return new Host(wal, attached, epoch, false, report, highest);
    }

    Host reporting(Position position) {
      return new Host(wal, attached, known, writing, position, highest);
    }
  }

  private record State(List<Host> hosts, Epoch current, String acknowledged) {
    /** The default hash of nested records collides for most of these states. */
    @Override
    public int hashCode() {
      long hash = mix(mix(acknowledged.hashCode(), current.primary()), current);
      for (Host host : hosts) {
        hash = mix(mix(hash, host.wal), host);
      }
      return Long.hashCode(hash);
    }

    private static long mix(long hash, Object value) {
      return Long.rotateLeft((hash + Objects.hashCode(value)) * 0x9E3779B97F4A7C15L, 29);
    }

    State with(int index, Host host) {
      Host[] changed = hosts.toArray(Host[]::new);
      changed[index] = host;
      return new State(List.of(changed), current, acknowledged);
    }

    State committing(Epoch epoch) {
      return new State(hosts.stream().map(it -> it.reporting(null)).toList(), epoch, acknowledged);
    }
  }

  private record Step(State from, String action, int member) {}

  private final Set<Rule> removed;
  private final List<String> finalVoters;
  private final int lastEpoch;
  private final Epoch first;
  private final boolean losesDisks;
  private final Map<State, Step> reached = new HashMap<>();
  private final Deque<State> queue = new ArrayDeque<>();
  private String counterexample;

  private ProtocolModel(
      Epoch first, boolean losesDisks, List<String> finalVoters, int lastEpoch, Set<Rule> removed) {
    this.finalVoters = finalVoters;
    this.lastEpoch = lastEpoch;
    this.removed = removed;
    this.first = first;
    this.losesDisks = losesDisks;
  }

  /**
   * Starts with member a as the primary of the first voters, which may change to the final ones.
   */
  static Result check(
      String firstVoters, String finalVoters, int elections, boolean losesDisks, Rule... removed) {
    List<String> voters = List.of(firstVoters.split(""));
    Epoch first =
        new Epoch(1, Epoch.Phase.CONFIRMED, voters, voters, "a", new Position(0, -1, 0), Map.of());
    List<Host> hosts =
        IDS.stream()
            .filter((firstVoters + finalVoters)::contains)
            .map(it ->
                new Host(
                    voters.contains(it) ? "p1m1" : null,
                    voters.contains(it) ? 1 : 0,
                    first,
                    it.equals("a"),
                    null,
                    KnownWal.NONE))
            .toList();

    ProtocolModel model =
        new ProtocolModel(
            first, losesDisks, List.of(finalVoters.split("")), 1 + elections, Set.of(removed));
    model.visit(new State(hosts, first, "p1m1"), new Step(null, "starts", 0));
    while (model.counterexample == null && !model.queue.isEmpty()) {
      State state = model.queue.remove();
      model.coordinate(state);
      for (int member = 0; member < hosts.size(); member++) {
        model.learn(state, member);
        model.fail(state, member);
        model.write(state, member);
        model.follow(state, member);
      }
    }
    return new Result(model.reached.size(), Optional.ofNullable(model.counterexample));
  }

  private void coordinate(State state) {
    Epoch epoch = state.current;
    int primary = IDS.indexOf(epoch.primary());
    if (!epoch.hasPrimary()) {
      for (int subset = 1; subset < 1 << state.hosts.size(); subset++) {
        elect(state, subset);
      }
      return;
    }
    if (state.acknowledged.contains("m" + epoch.number())) {
      visit(state.committing(epoch.confirm()), new Step(state, "is confirmed", primary));
    }
    if (epoch.number() < lastEpoch) {
      visit(state.committing(epoch.next()), new Step(state, "is suspected", primary));
      if (epoch.phase() == Epoch.Phase.CONFIRMED) {
        visit(
            state.committing(epoch.nextWith(finalVoters)),
            new Step(state, "gets new voters", primary));
      }
    }
  }

  /** The leader may have received any subset of the reports, and may choose any eligible member. */
  private void elect(State state, int subset) {
    Epoch epoch = state.current;
    Epoch rules = applies(Rule.MAJORITY_OF_FORMER_VOTERS) ? epoch : epoch.confirm();
    Map<String, Position> reports = new HashMap<>();
    for (int member = 0; member < state.hosts.size(); member++) {
      Position report = state.hosts.get(member).report;
      if (report != null
          && (subset >> member & 1) == 1
          && !(applies(Rule.NO_REPORT_AFTER_LOST_WAL)
              && state.hosts.get(member).highest.hasShrunk(IDS.get(member), report))) {
        reports.put(
            IDS.get(member),
            applies(Rule.RANK_BY_MARKER) ? report : new Position(0, report.lsn(), 0));
      }
    }
    for (String id : reports.keySet()) {
      if (rules.canElect(id, reports, true) || !applies(Rule.MAJORITY_OF_REPORTS)) {
        Host host = state.hosts.get(IDS.indexOf(id));
        Step step = new Step(state, "is elected", IDS.indexOf(id));
        require(
            host.wal == null || host.wal.startsWith(state.acknowledged),
            step,
            "an acknowledged commit is lost");
        require(
            !epoch.elect(id, host.report).lacks(confirmed(state)),
            step,
            "confirmed WAL seems lost");
        if (epoch.number() < lastEpoch) {
          visit(state.committing(epoch.elect(id, host.report)), step);
        }
      }
    }
  }

  private void learn(State state, int member) {
    Host host = state.hosts.get(member);
    if (!state.current.hasPrimary()) {
      Host detached = host.learning(applies(Rule.STOP_RECEIVING) ? null : host.known);
      visit(
          state.with(member, detached.reporting(host.wal == null ? host.report : position(host))),
          new Step(state, "reports", member));
    } else if (host.known == null || host.known.number() < state.current.number()) {
      // Members act the same before and after the confirmation.
      visit(
          state.with(member, host.learning(state.current.confirm())),
          new Step(state, "learns the primary", member));
    }
  }

  private void fail(State state, int member) {
    Host restarted =
        state
            .hosts
            .get(member)
            .learning(applies(Rule.REMEMBER_EPOCH) ? state.hosts.get(member).known : first);
    visit(state.with(member, restarted), new Step(state, "restarts", member));
    if (losesDisks) {
      visit(
          state.with(member, restarted.with(applies(Rule.NO_REPORT_WITHOUT_DATA) ? null : "", 0)),
          new Step(state, "loses its data", member));
    }
  }

  private void write(State state, int member) {
    Host host = state.hosts.get(member);
    Epoch epoch = host.known;
    if (epoch == null || host.wal == null || !epoch.hasPrimary(IDS.get(member))) {
      return;
    }
    long number = epoch.number();
    if (position(host).equals(epoch.start())) {
      visit(
          state.with(member, new Host(host.wal, number, host.known, true, null, host.highest)),
          new Step(state, "starts its promotion", member));
    } else if (host.writing && !host.wal.endsWith("w" + number)) {
      boolean marks = host.wal.endsWith("p" + number) && applies(Rule.MARKER_BEFORE_CLIENTS);
      String record = (!host.wal.contains("p" + number) ? "p" : marks ? "m" : "w") + number;
      State next = state.with(member, host.with(host.wal + record, number));
      Step step = new Step(state, "writes " + record, member);
      boolean alone = epoch.voters().size() == 1 || !applies(Rule.SYNCHRONOUS_COMMIT);
      visit(alone ? acknowledge(next, epoch, host.wal + record, step) : next, step);
    }
  }

  private void follow(State state, int member) {
    Host host = state.hosts.get(member);
    Epoch epoch = host.known;
    if (epoch == null || epoch.hasPrimary(IDS.get(member))) {
      return;
    }
    long number = epoch.number();
    if (host.wal != null
        && (epoch.canFollow(position(host)) || !applies(Rule.FOLLOW_ONLY_A_PREFIX))) {
      Host stored =
          applies(Rule.COMPLETE_PARTIAL_SEGMENT) ? host : host.remembering(IDS.get(member));
      visit(state.with(member, stored.with(host.wal, number)), new Step(state, "attaches", member));
    }
    Host primary = state.hosts.get(IDS.indexOf(epoch.primary()));
    if (!primary.writing || primary.attached != number) {
      return;
    }
    if (primary.wal.contains("m" + number)) {
      visit(
          state.with(member, host.with(primary.wal, number)),
          new Step(state, "is rebuilt", member));
    }
    if (host.wal != null && host.attached == number) {
      int length = Math.min(host.wal.length(), primary.wal.length());
      Step step = new Step(state, "streams", member);
      require(primary.wal.startsWith(host.wal), step, "a standby has diverged");
      if (primary.wal.startsWith(host.wal + "p")) {
        interruptTransfer(state, member);
      }
      for (int end : new int[] {length, Math.min(length + 2, primary.wal.length())}) {
        String wal = primary.wal.substring(0, end);
        State next = state.with(member, host.with(wal, number));
        visit(
            epoch.voters().contains(IDS.get(member)) ? acknowledge(next, epoch, wal, step) : next,
            step);
      }
    }
  }

  /** The transfer may end at any record. The repair restores the rest from the hidden file. */
  private void interruptTransfer(State state, int member) {
    Host host = state.hosts.get(member);
    for (int end = "p1m1".length(); end < host.wal.length(); end += 2) {
      String readable =
          applies(Rule.COMPLETE_PARTIAL_SEGMENT) ? host.wal : host.wal.substring(0, end);
      visit(
          state.with(member, host.with(readable, host.attached)),
          new Step(state, "restarts with part of a segment", member));
    }
  }

  private State acknowledge(State state, Epoch epoch, String wal, Step step) {
    if (state.acknowledged.startsWith(wal)
        || !(wal.endsWith("m" + epoch.number()) || wal.endsWith("w" + epoch.number()))) {
      return state;
    }
    require(
        state.current.number() - (state.current.hasPrimary() ? 0 : 1) == epoch.number(),
        step,
        "a replaced primary commits");
    require(wal.startsWith(state.acknowledged), step, "an acknowledged commit is lost");
    return new State(state.hosts, state.current, wal);
  }

  private static Position confirmed(State state) {
    String wal = state.acknowledged;
    return position(
        new Host(wal, wal.charAt(wal.length() - 1) - '0', null, false, null, KnownWal.NONE));
  }

  /** Earlier writes are longer, so that a diverged WAL can have the highest LSN. */
  private static Position position(Host host) {
    long lsn = 0;
    long marked = 0;
    for (int i = 0; i < host.wal.length(); i += 2) {
      int epoch = host.wal.charAt(i + 1) - '0';
      lsn += host.wal.charAt(i) == 'w' ? 30 - 5 * epoch : 1;
      marked = host.wal.charAt(i) == 'm' ? epoch : marked;
    }
    return new Position(marked, lsn, host.attached);
  }

  /** A member that follows a replaced primary that has stopped is as good as detached. */
  private static State withoutEndedEpochs(State state) {
    for (int member = 0; member < state.hosts.size(); member++) {
      Epoch known = state.hosts.get(member).known;
      if (known != null && known.number() < state.current.number()) {
        Host primary = state.hosts.get(IDS.indexOf(known.primary()));
        if (!known.equals(primary.known)
            || !(primary.writing || primary.attached < known.number())) {
          state = state.with(member, state.hosts.get(member).learning(null));
        }
      }
    }
    return state;
  }

  private boolean applies(Rule rule) {
    return !removed.contains(rule);
  }

  private void visit(State unreduced, Step step) {
    State state = withoutEndedEpochs(unreduced);
    if (reached.putIfAbsent(state, step) == null) {
      queue.add(state);
    }
  }

  private void require(boolean invariant, Step last, String violation) {
    if (!invariant && counterexample == null) {
      Deque<String> trace = new ArrayDeque<>();
      for (Step step = last; step.from != null; step = reached.get(step.from)) {
        trace.addFirst(IDS.get(step.member) + " " + step.action);
      }
      counterexample = violation + ": " + String.join(", ", trace);
    }
  }
}
