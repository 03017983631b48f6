package org.failoverdashboard.client.setup;

import com.fasterxml.jackson.databind.JsonNode;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;
import java.util.stream.Stream;
import org.failoverdashboard.client.setup.ClusterLayout.Member;
import org.failoverdashboard.core.api.Dependent;
import org.failoverdashboard.core.api.Dependent.DependentKind;
import org.failoverdashboard.core.api.Dependent.Transport;
import org.failoverdashboard.core.dependents.ClientAccess;
import org.failoverdashboard.core.dependents.HbaEntry;

/** Everyone who connects to a cluster now, did so lately, or would after a failover. */
record KnownClients(Set<Dependent> clients) {

  /**
   * @param remembered the items of the cluster's dependents
   */
  static KnownClients of(ClusterLayout cluster, JsonNode remembered) {
    Set<Dependent> clients = new LinkedHashSet<>();
    for (Member member : cluster.reachableMembers()) {
      for (JsonNode session : member.report().jsonRows("session").toList()) {
        String address = session.path("address").asText();
        clients.add(client(session, address));
        // Any node may become a standby.
        if (session.path("database").asText().isEmpty() && !address.isEmpty()) {
          cluster.members().stream()
              .flatMap(it -> it.ipAddresses().stream())
              .forEach(it -> clients.add(client(session, it)));
        }
      }
    }
    remembered
        .valueStream()
        .filter(it ->
            !it.path("user").asText().isEmpty() && !it.path("transport").asText().equals("LOCAL"))
        .forEach(it -> clients.add(client(it, it.path("address").asText())));
    return new KnownClients(clients);
  }

  private static Dependent client(JsonNode fields, String address) {
    return new Dependent(
        DependentKind.APPLICATION,
        fields.path("user").asText(),
        fields.path("database").asText(),
        address,
        Transport.valueOf(fields.path("transport").asText()),
        "",
        "");
  }

  /**
   * Describes the clients that one node would no longer admit.
   *
   * @param test the entries before and after the change
   */
  Stream<String> lockouts(HostReport test) {
    ClientAccess before = entries(test, "old_entry");
    ClientAccess after = entries(test, "new_entry");
    return clients.stream()
        .flatMap(client ->
            after
                .lockout(client, before)
                .map(reason ->
                    "pg_hba.conf would lock out %s: %s".formatted(describe(client), reason))
                .stream());
  }

  private static String describe(Dependent client) {
    return client.database().isEmpty()
        ? "replication as " + client.user() + " from " + client.address()
        : client.describe();
  }

  private static ClientAccess entries(HostReport test, String name) {
    return new ClientAccess(
        List.of(),
        false,
        test.jsonRows(name)
            .map(it ->
                new HbaEntry(
                    it.path("type").asText(),
                    it.path("databases").valueStream().map(JsonNode::asText).toList(),
                    it.path("users").valueStream().map(JsonNode::asText).toList(),
                    it.path("address").asText("all"),
                    it.path("netmask").asText(),
                    it.path("method").asText()))
            .toList());
  }
}
