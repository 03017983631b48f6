package org.failoverdashboard.group;

import com.fasterxml.jackson.databind.JsonNode;
import java.io.IOException;
import java.lang.System.Logger;
import java.lang.System.Logger.Level;
import java.net.Socket;
import java.time.Duration;
import java.util.Objects;
import org.failoverdashboard.common.settings.Setting;
import org.failoverdashboard.common.time.Time;
import org.failoverdashboard.embedded.EmbeddedServerException;
import org.failoverdashboard.embedded.InstallationSecrets;
import org.failoverdashboard.group.domain.GroupException;
import org.failoverdashboard.group.domain.GroupState;
import org.failoverdashboard.group.domain.Heartbeat;
import org.failoverdashboard.group.domain.Member;
import org.failoverdashboard.group.domain.MemberState;
import org.failoverdashboard.group.network.Channel;
import org.failoverdashboard.group.network.Heartbeats;
import org.failoverdashboard.group.network.Json;
import org.failoverdashboard.group.network.Listener;
import org.failoverdashboard.group.network.MemberKeys;
import org.failoverdashboard.group.network.PrimaryRouter;
import org.failoverdashboard.group.network.Request;

/** Authorizes and serves the requests on a member's port. */
record RequestHandler(
    MemberState shared,
    MemberKeys keys,
    Coordinator coordinator,
    Heartbeats heartbeats,
    PrimaryRouter router,
    Retirement retirement,
    GroupMember.Instance instance,
    int databasePort,
    Time time)
    implements Listener.Handler {
  private static final Logger LOG = System.getLogger(RequestHandler.class.getName());

  @Override
  public void serve(Socket socket) throws IOException, InterruptedException {
    Channel channel;
    try {
      channel = Channel.accept(socket, keys);
    } catch (IOException e) {
      retirement.onFailedHandshake();
      throw e;
    }
    Request request = channel.read(Request.class);
    String argument = channel.read(JsonNode.class).toString();
    String peer = shared.state().memberWithKey(channel.peerKey()).map(Member::id).orElse("");
    if (peer.isEmpty() && request != Request.JOIN) {
      channel.refuse(
          "This host is not a member of the group. If it was removed, join again with a new token.");
      return;
    }
    try {
      switch (request) {
        case JOIN ->
            channel.respond(
                admit(Json.read(argument, Enrollment.Application.class), channel.peerKey()));
        case HEARTBEATS -> heartbeats.send(channel, peer, Json.read(argument, String.class));
        case VIEW -> channel.respond(new GroupClient.LocalView(shared.view(), databasePort));
        case PROPOSE -> channel.respond(coordinator.propose(Json.read(argument, GroupState.class)));
        case COMMIT -> channel.respond(coordinator.commit(Json.read(argument, GroupState.class)));
        case INSTALL_SECRETS -> {
          instance.install(Json.read(argument, InstallationSecrets.class));
          channel.respond(true);
        }
        case RETIRE -> {
          retirement.accept(shared.state().member(peer).orElseThrow());
          channel.respond(true);
        }
        case DATABASE, REPLICATION, REDIS ->
            router.serve(channel, request, Json.read(argument, PrimaryRouter.Ticket.class), peer);
      }
    } catch (GroupException | EmbeddedServerException refusal) {
      channel.refuse(String.valueOf(refusal.getMessage()));
    }
  }

  private Enrollment.Admission admit(Enrollment.Application application, String peerKey)
      throws InterruptedException {
    // A member may repeat its request, so another host must not pose as it with the used token.
    if (!application.member().keys().contains(peerKey)) {
      throw new GroupException("The join request names another host's key.");
    }
    GroupState next;
    do {
      next = shared.state().admit(application.member(), application.secret(), time.now());
      requireSameRelease(application.installation());
      if (application.preview()) {
        return new Enrollment.Admission(next, null, instance.sharedSettings());
      }
      requireSameKey(application.installation());
      if (!shared.await(() -> shared.view().canAdmit(), Duration.ofSeconds(5))) {
        throw new GroupException(
            "The group cannot admit a member until all its members run. Check ./failover group status, and try again.");
      }
    } while (!coordinator.propose(next));
    LOG.log(
        Level.INFO,
        "{0} joined the group from {1}.",
        application.member().name(),
        application.member().address());
    return new Enrollment.Admission(next, instance.secrets(), null);
  }

  private void requireSameRelease(Heartbeat.Installation joining) {
    Heartbeat.Installation own = instance.installation();
    if (!joining.version().equals(own.version())) {
      throw new GroupException(
          "The group runs Failover Dashboard %s, but this host has %s. Nothing was changed. Install the same release."
              .formatted(own.version(), joining.version()));
    }
  }

  private void requireSameKey(Heartbeat.Installation joining) {
    Heartbeat.Installation own = instance.installation();
    String key = Setting.SECRET_KEY.variable();
    if (!Objects.equals(joining.digests().get(key), own.digests().get(key))) {
      throw new GroupException(
          key
              + " is not set as on the inviting member, so this host could not decrypt the stored passwords. Nothing was changed. Use the same setting on both.");
    }
  }
}
