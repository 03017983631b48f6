package org.failoverdashboard.lab.writers;

import java.sql.Connection;
import java.sql.SQLException;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import org.failoverdashboard.common.postgres.Sql;
import org.failoverdashboard.lab.LabNode;

/** The rows that were acknowledged to one client, in the order in which it learnt of it. */
final class AcknowledgedCommits {
  /** So many are remembered; older ones are forgotten by halves. */
  private static final int MAX_TRACKED_COMMITS = 1_000_000;

  private final List<AcknowledgedCommit> commits = new ArrayList<>();

  synchronized void add(AcknowledgedCommit row) {
    if (commits.size() == MAX_TRACKED_COMMITS) {
      commits.subList(0, MAX_TRACKED_COMMITS / 2).clear();
    }
    commits.add(row);
  }

  synchronized List<AcknowledgedCommit> all() {
    return List.copyOf(commits);
  }

  synchronized Optional<AcknowledgedCommit> latest() {
    return commits.isEmpty() ? Optional.empty() : Optional.of(commits.getLast());
  }

  /** Those that the node does not have; asked behind its proxies. */
  List<AcknowledgedCommit> missingOn(LabNode node) throws SQLException {
    List<AcknowledgedCommit> acknowledged = all();
    if (acknowledged.isEmpty()) {
      return List.of();
    }
    long minId = acknowledged.stream().mapToLong(AcknowledgedCommit::id).min().getAsLong();
    Set<Long> storedIds = new HashSet<>();
    try (Connection connection = node.server().connect("app")) {
      Sql.each(
          connection,
          "SELECT id FROM ticks WHERE id >= ?",
          row -> storedIds.add(row.getLong(1)),
          minId);
    }
    return acknowledged.stream().filter(row -> !storedIds.contains(row.id())).toList();
  }
}
