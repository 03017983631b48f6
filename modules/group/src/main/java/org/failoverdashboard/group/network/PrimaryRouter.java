package org.failoverdashboard.group.network;

import java.io.IOException;
import java.net.Socket;
import java.time.Duration;
import java.util.List;
import java.util.function.BooleanSupplier;
import org.failoverdashboard.group.domain.DatabaseStatus;
import org.failoverdashboard.group.domain.DatabaseStatus.Role;
import org.failoverdashboard.group.domain.GroupState;
import org.failoverdashboard.group.domain.Member;
import org.failoverdashboard.group.domain.MemberState;

/**
 * Routes local connections to the PostgreSQL and Redis of the control primary. A tunnel belongs to
 * one epoch, and both ends close it when that ends. This fences a replaced primary, and spares
 * clients a timeout.
 *
 * @param postgresPort of this member's own server, like {@code redisPort}
 */
public record PrimaryRouter(
    MemberState shared, MemberKeys keys, Tunnels tunnels, int postgresPort, int redisPort) {
  /** A connection waits this long for an election, and then for the promotion. */
  private static final Duration HOLD_TIME = Duration.ofSeconds(5);

  /** Ends the sessions of a lost member, which releases their locks. */
  private static final Duration PEER_TIMEOUT = Duration.ofSeconds(4);

  /** A copy would start from the beginning, so it outlasts a short network failure. */
  private static final Duration REPLICATION_TIMEOUT = Duration.ofMinutes(1);

  /**
   * The request for a tunnel.
   *
   * @param process must be the one that answers at the member's address, so that a copy of its host
   *     confirms no commits
   */
  public record Ticket(long epoch, String process) {}

  /** Serves a connection from this host. */
  public void route(Socket socket, Request service) throws IOException, InterruptedException {
    // A WAL receiver must never reach a primary of an epoch that its member has not attached to.
    long replicationEpoch = shared.database().epoch();
    if (service != Request.REPLICATION) {
      shared.await(() -> shared.epoch().hasPrimary(), HOLD_TIME);
    }
    GroupState state = shared.state();
    Member primary = state.primary().orElse(null);
    if (primary == null) {
      return;
    }
    long epoch = state.epoch().number();
    Channel client = Channel.plain(socket);
    Ticket ticket = new Ticket(epoch, shared.process());
    if (primary.id().equals(shared.id())) {
      serve(client, service, ticket, shared.id());
    } else {
      tunnels.relay(
          client,
          () ->
              encoded(
                  Channel.request(keys, primary.address(), primary.keys(), service, ticket),
                  service),
          () ->
              isConnected(epoch, primary.id(), has(Role.REBUILDING))
                  && (service != Request.REPLICATION
                      || (epoch == replicationEpoch
                          && has(Role.REBUILDING, Role.CATCHING_UP, Role.STANDBY))));
    }
  }

  /** Connects a member to this member's server, if it is the primary of that epoch. */
  public void serve(Channel client, Request service, Ticket ticket, String member)
      throws IOException, InterruptedException {
    long epoch = ticket.epoch();
    BooleanSupplier permitted =
        () ->
            isConnected(epoch, member, service == Request.REPLICATION)
                && shared.processOf(member).equals(ticket.process())
                && switch (service) {
                  case DATABASE -> has(Role.PRIMARY);
                  case REPLICATION -> has(Role.PROMOTED, Role.PRIMARY);
                  default -> shared.epoch().hasPrimary(shared.id());
                };
    shared.await(() -> permitted.getAsBoolean() || shared.epoch().number() > epoch, HOLD_TIME);
    tunnels.relay(
        member.equals(shared.id()) ? client : encoded(client, service),
        () -> Channel.toLoopback(service == Request.REDIS ? redisPort : postgresPort),
        permitted);
  }

  private static Channel encoded(Channel channel, Request service) {
    return service == Request.REPLICATION ? channel.compressed() : channel;
  }

  private boolean isConnected(long epoch, String member, boolean mayBeCopy) {
    return shared.epoch().number() == epoch
        && shared.dismissal().isEmpty()
        && shared.hasHeard(member, mayBeCopy ? REPLICATION_TIMEOUT : PEER_TIMEOUT);
  }

  private boolean has(Role... roles) {
    DatabaseStatus database = shared.database();
    return database.epoch() == shared.epoch().number() && List.of(roles).contains(database.role());
  }
}
