package org.failoverdashboard.group;

import java.io.IOException;
import java.nio.file.Files;
import java.time.Duration;
import java.time.Instant;
import java.util.function.Function;
import org.failoverdashboard.common.network.HostPort;
import org.failoverdashboard.embedded.InstallationSecrets;
import org.failoverdashboard.group.domain.GroupException;
import org.failoverdashboard.group.domain.GroupState;
import org.failoverdashboard.group.domain.GroupView;
import org.failoverdashboard.group.domain.Member;
import org.failoverdashboard.group.network.Channel;
import org.failoverdashboard.group.network.Listener;
import org.failoverdashboard.group.network.MemberKeys;
import org.failoverdashboard.group.network.Request;

/** Sends the requests of commands to the members, with the key of the local one. */
public final class GroupClient {
  /** Includes a restart of the instance. */
  private static final Duration INSTALL_TIMEOUT = Duration.ofMinutes(6);

  /**
   * @param databasePort the loopback port that leads to the control primary
   */
  record LocalView(GroupView view, int databasePort) {}

  private final Member self;
  private final MemberKeys keys;

  public GroupClient(GroupFiles files) {
    if (Files.notExists(files.root())) {
      throw new GroupException(
          "%s does not belong to a group. Run this on a member, name its directory with --data, or start a group with ./failover group create."
              .formatted(files.dataDirectory()));
    }
    try {
      self = files.self();
      keys = new MemberKeys(files.key());
    } catch (IOException e) {
      throw new GroupException(
          "Cannot read %s. Run this as root, or as the user who owns it.".formatted(files.root()),
          e);
    }
  }

  public GroupView view() {
    return callSelf(Request.VIEW, "", LocalView.class).view();
  }

  public int databasePort() {
    return callSelf(Request.VIEW, "", LocalView.class).databasePort();
  }

  /** Commits a state that was derived from the current one. */
  public void change(Function<GroupView, GroupState> change) {
    while (!callSelf(Request.PROPOSE, change.apply(view()), Boolean.class)) {
      // Another change came first.
    }
  }

  public JoinToken invite(Instant expiresAt) {
    JoinToken token = JoinToken.generate(self.address(), view().state().postgresVersion(), keys);
    change(view -> view.state().invite(token.secret(), expiresAt));
    return token;
  }

  /** Whether the member runs, even if it no longer accepts this one. */
  public boolean responds(Member member) {
    try (Channel _ = Channel.request(keys, member.address(), member.keys(), Request.VIEW, "")) {
      return true;
    } catch (IOException _) {
      return false;
    }
  }

  /**
   * Returns when every member has stored the password history. A host that joins later gets it from
   * the member that admits it.
   */
  public void sharePasswords(InstallationSecrets secrets) {
    GroupState state = view().state();
    state.members().forEach(member -> install(member, secrets.historyOnly()));
    for (Member member : state.members()) {
      try (Channel channel =
          Channel.request(keys, addressOf(member), member.keys(), Request.VIEW, "")) {
        if (!channel
            .response(LocalView.class)
            .view()
            .state()
            .memberIds()
            .equals(state.memberIds())) {
          throw new GroupException("The members changed during the rotation of the passwords.");
        }
      } catch (IOException e) {
        throw new GroupException(member.name() + " did not confirm the new passwords.", e);
      }
    }
  }

  /** Returns when the member has stored these secrets, and its instance runs with their keys. */
  public void install(Member member, InstallationSecrets secrets) {
    try (Channel channel =
        Channel.request(keys, addressOf(member), member.keys(), Request.INSTALL_SECRETS, secrets)) {
      if (secrets.hasKeys()) {
        channel.setTimeout(INSTALL_TIMEOUT);
      }
      channel.response(Boolean.class);
    } catch (IOException e) {
      throw new GroupException(
          member.name()
              + (secrets.hasKeys()
                  ? " did not confirm the new key. Run the command again when all members run."
                  : " did not confirm the new passwords. See ./failover group status."),
          e);
    }
  }

  /** The published address may be translated, and unreachable from the host itself. */
  private HostPort addressOf(Member member) {
    return member.id().equals(self.id())
            && Listener.bindAddress(self.address()).getAddress().isAnyLocalAddress()
        ? new HostPort("127.0.0.1", self.address().port())
        : member.address();
  }

  private <T> T callSelf(Request request, Object argument, Class<T> type) {
    try (Channel channel =
        Channel.request(keys, addressOf(self), keys.fingerprints(), request, argument)) {
      return channel.response(type);
    } catch (IOException e) {
      throw new GroupException(
          "This member does not respond at %s. Start Failover Dashboard here, or run the command on another member."
              .formatted(self.address()),
          e);
    }
  }
}
