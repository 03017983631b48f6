package org.failoverdashboard.core.dependents;

import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import org.failoverdashboard.core.api.Dependent;
import org.failoverdashboard.core.api.Dependent.DependentKind;
import org.failoverdashboard.core.api.Dependent.Transport;
import org.jspecify.annotations.Nullable;

/**
 * Who is connected to a server, and whom its pg_hba.conf admits.
 *
 * @param sessionsComplete false if sessions are hidden from the role, or are too many to list
 * @param entries in file order; null if they could not be read
 */
public record ClientAccess(
    List<ClientSessions> sessions, boolean sessionsComplete, @Nullable List<HbaEntry> entries) {

  public static final ClientAccess UNKNOWN = new ClientAccess(List.of(), false, null);

  /**
   * The sessions of one client.
   *
   * @param age that of the newest one
   * @param standby whether it reports a replay position, which a backup tool does not
   */
  public record ClientSessions(Dependent client, Duration age, boolean standby) {}

  /** Whether the client is certain to be rejected. The first matching entry decides. */
  public boolean rejects(Dependent client) {
    return isCheckable(client) && possibleEntries(client).stream().allMatch(HbaEntry::rejects);
  }

  /** Explains why a client of the primary can be called neither admitted nor rejected here. */
  public Optional<String> doubt(Dependent client, ClientAccess primary) {
    if (!isCheckable(client) || rejects(client)) {
      return Optional.empty();
    }
    List<HbaEntry> here = possibleEntries(client);
    List<HbaEntry> there = primary.possibleEntries(client);
    return here.equals(there) && here.stream().noneMatch(HbaEntry::dependsOnHost)
        ? Optional.empty()
        : difference(client, here, there);
  }

  /**
   * Explains why a client that the same server admitted before an edit may not be admitted now.
   * {@link Transport#LOCAL} means a Unix socket here.
   */
  public Optional<String> lockout(Dependent client, ClientAccess before) {
    List<HbaEntry> now = possibleEntries(client);
    List<HbaEntry> earlier = before.possibleEntries(client);
    if (now.equals(earlier) || earlier.stream().allMatch(HbaEntry::rejects)) {
      return Optional.empty();
    }
    return now.stream().allMatch(HbaEntry::rejects)
        ? Optional.of(now.isEmpty() ? "no entry matches" : "an entry rejects it")
        : difference(client, now, earlier);
  }

  private static Optional<String> difference(
      Dependent client, List<HbaEntry> here, List<HbaEntry> there) {
    if (!here.getLast().matches(client) || here.stream().anyMatch(HbaEntry::rejects)) {
      return Optional.of("only the server can resolve the entry for " + here.getFirst().address());
    }
    return here.stream()
        .filter(entry -> !there.isEmpty() && there.stream().noneMatch(entry::acceptsCredentialsOf))
        .findFirst()
        .map(entry ->
            "it requires %s instead of %s".formatted(entry.method(), there.getFirst().method()));
  }

  private boolean isCheckable(Dependent client) {
    return entries != null
        && client.kind() != DependentKind.LOAD_BALANCER
        && client.transport() != Transport.LOCAL;
  }

  private List<HbaEntry> possibleEntries(Dependent client) {
    List<HbaEntry> possible = new ArrayList<>();
    for (HbaEntry entry : entries == null ? List.<HbaEntry>of() : entries) {
      if (entry.mayMatch(client)) {
        possible.add(entry);
        if (entry.matches(client)) {
          break;
        }
      }
    }
    return possible;
  }
}
