package org.failoverdashboard.core.readiness;

import java.time.Instant;
import java.util.List;
import java.util.function.Predicate;
import java.util.stream.Stream;
import org.failoverdashboard.core.api.Dependent;
import org.failoverdashboard.core.api.Dependent.DependentKind;
import org.failoverdashboard.core.api.Dependent.Transport;
import org.failoverdashboard.core.api.TrackedDependent;
import org.failoverdashboard.core.api.TrackedDependent.Sighting;
import org.failoverdashboard.core.dependents.ClientAccess;
import org.failoverdashboard.core.dependents.ClientAccess.ClientSessions;
import org.failoverdashboard.core.readiness.ReadinessCheck.Hit;
import org.failoverdashboard.core.readiness.ServerInspection.Fact;
import org.failoverdashboard.core.readiness.ServerInspection.Kind;

/** Evaluates each candidate's pg_hba.conf for the other standbys and the cluster's dependents. */
final class HbaRules {

  /** The most clients listed in one finding. */
  private static final int MAX_LISTED = 5;

  private HbaRules() {}

  /** Finds candidates that would reject another standby. */
  static Stream<Hit> findRejectedStandbys(ReadinessContext context) {
    return context
        .promotionAllowedStandbys()
        .flatMap(leader ->
            context
                .standbys()
                .filter(other -> rejectsStandby(context, leader, other))
                .flatMap(other ->
                    streamsOf(context, other).stream()
                        .map(it -> Hit.onServer(leader, other.node().name(), it.address()))));
  }

  /**
   * Whether one standby would reject the replication connection of another. If several connections
   * have that standby's name, all must be rejected.
   */
  static boolean rejectsStandby(
      ReadinessContext context, ServerInspection leader, ServerInspection other) {
    List<Dependent> streams = streamsOf(context, other);
    return leader != other
        && !streams.isEmpty()
        && streams.stream().allMatch(leader.access()::rejects);
  }

  /**
   * Finds candidates that would reject an application. The finding is cluster-wide if every
   * candidate rejects all that are connected; otherwise it ranks the candidates.
   */
  static Stream<Hit> findRejectedClients(ReadinessContext context) {
    List<Dependent> connected =
        connected(context)
            .filter(it -> isApplication(it) && it.transport() != Transport.LOCAL)
            .toList();
    boolean allRejected =
        !connected.isEmpty()
            && context
                .promotionAllowedStandbys()
                .allMatch(standby -> connected.stream().allMatch(standby.access()::rejects));
    return findRejected(context, HbaRules::isApplication)
        .map(hit -> allRejected ? Hit.clusterWide(hit.name(), hit.value()) : hit);
  }

  static Stream<Hit> findRejectedConsumers(ReadinessContext context) {
    return findRejected(context, it -> !isApplication(it));
  }

  private static Stream<Hit> findRejected(ReadinessContext context, Predicate<Dependent> filter) {
    List<Dependent> clients = clients(context).filter(filter).toList();
    return context
        .promotionAllowedStandbys()
        .flatMap(standby ->
            summarize(clients.stream().filter(standby.access()::rejects).map(Dependent::describe))
                .map(text -> Hit.onServer(standby, standby.node().name(), text)));
  }

  static Stream<Hit> findDoubtfulClients(ReadinessContext context) {
    List<Dependent> clients = clients(context).toList();
    ClientAccess primary =
        context.primary().map(ServerInspection::access).orElse(ClientAccess.UNKNOWN);
    return context
        .promotionAllowedStandbys()
        .flatMap(standby ->
            summarize(
                    clients.stream()
                        .flatMap(client ->
                            standby
                                .access()
                                .doubt(client, primary)
                                .map(doubt -> client.describe() + " (" + doubt + ")")
                                .stream()))
                .map(text -> Hit.onServer(standby, "", text)));
  }

  /** Returns the connected clients, and the remembered ones that the primary still admits. */
  private static Stream<Dependent> clients(ReadinessContext context) {
    return Stream.concat(
            connected(context),
            context.deployment().dependents().stream()
                .map(TrackedDependent::dependent)
                .filter(it -> !DependentChecks.isRejectedByPrimary(context, it)))
        .distinct();
  }

  private static Stream<Dependent> connected(ReadinessContext context) {
    return SessionSurvey.of(context.cluster(), context.servers(), Instant.EPOCH).stream()
        .flatMap(survey -> survey.sightings().stream())
        .map(Sighting::dependent);
  }

  private static boolean isApplication(Dependent client) {
    return client.kind() == DependentKind.APPLICATION;
  }

  /** Joins the first descriptions; empty if there are none. */
  static Stream<String> summarize(Stream<String> descriptions) {
    List<String> items = descriptions.distinct().sorted().toList();
    String listed = String.join(", ", items.subList(0, Math.min(items.size(), MAX_LISTED)));
    return items.isEmpty()
        ? Stream.empty()
        : Stream.of(
            items.size() <= MAX_LISTED
                ? listed
                : listed + " and " + (items.size() - MAX_LISTED) + " more");
  }

  private static List<Dependent> streamsOf(ReadinessContext context, ServerInspection standby) {
    List<String> receiverNames = standby.all(Kind.RECEIVER).map(Fact::name).toList();
    return context
        .respondingServers()
        .flatMap(server -> server.access().sessions().stream())
        .map(ClientSessions::client)
        .filter(it ->
            it.kind() == DependentKind.WAL_CONSUMER && receiverNames.contains(it.applicationName()))
        .toList();
  }
}
