package org.failoverdashboard.group;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.io.IOException;
import java.time.Duration;
import java.time.Instant;
import java.util.EnumSet;
import java.util.List;
import java.util.Map;
import javax.net.ssl.KeyManager;
import javax.net.ssl.SSLContext;
import javax.net.ssl.SSLSocket;
import javax.net.ssl.TrustManager;
import org.failoverdashboard.embedded.InstallationSecrets;
import org.failoverdashboard.fixtures.Eventually;
import org.failoverdashboard.group.domain.Epoch;
import org.failoverdashboard.group.domain.GroupDescriber;
import org.failoverdashboard.group.domain.GroupView;
import org.failoverdashboard.group.domain.Heartbeat;
import org.failoverdashboard.group.domain.Member;
import org.failoverdashboard.group.network.Channel;
import org.failoverdashboard.group.network.MemberKeys;
import org.failoverdashboard.group.network.PinnedKeys;
import org.failoverdashboard.group.network.Request;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

@Tag("group")
class MembershipIT {
  @AutoClose private final LocalGroup group = new LocalGroup();

  @Test
  void growsToThreeMembersAndReplacesTheFirst() throws Exception {
    JoinToken token = group.create("a");
    group.running.remove("a").close();
    group.start("a");
    group.join("b", token);
    group.awaitCommits();
    assertThat(GroupDescriber.describe(group.view(), Instant.now()).summary())
        .startsWith("Not yet protected: the group has 2 of 3");
    assertRefused(token, "used up");
    assertUsedTokenGivesNoSecrets(token, group.view().named("b"));
    group.join("c", group.invite("a"));
    group.awaitProtection();
    assertThatThrownBy(() -> group.client("b").change(view -> view.remove("a")))
        .hasMessageContaining("is running");

    group.kill("a");
    Eventually.holds(
        "two members",
        () -> {
          GroupView view = group.running.get("b").view();
          return view.heartbeats().size() == 2
              && view.hasWritablePrimary()
              && view.state().epoch().phase() == Epoch.Phase.CONFIRMED;
        });
    group.client("b").change(view -> view.remove("a"));
    group.start("a");
    Eventually.holds(
        "a refusal", () -> group.log.stream().anyMatch(it -> it.contains("is not a member")));
    assertThat(group.commits("a")).isFalse();
    group.kill("a");

    group.join("a", group.invite("c"));
    group.awaitProtection();
    group.kill("b");
    group.awaitCommits();
  }

  @Test
  void refusesHostsWithoutAValidTokenOrKey() throws Exception {
    JoinToken token = group.create("a");
    assertRefused(
        new JoinToken(token.address(), token.postgresVersion(), token.serverKey(), "0".repeat(32)),
        "is wrong");
    assertRefused(
        new JoinToken(token.address(), token.postgresVersion(), "A".repeat(43), token.secret()),
        "was not sent");
    assertThatThrownBy(
            () -> group.enrollment("x").join(token, new Heartbeat.Installation("2.0", Map.of())))
        .hasMessageContaining("same release");
    assertThatThrownBy(() ->
            group
                .enrollment("x")
                .join(
                    token,
                    new Heartbeat.Installation("1.0", Map.of("FAILOVER_SECRET_KEY", "other"))))
        .hasMessageContaining("FAILOVER_SECRET_KEY");
    group.clockOffset = Duration.ofHours(2);
    assertRefused(token, "has expired");
    assertThat(group.view().state().members()).hasSize(1);

    MemberKeys stranger =
        new MemberKeys(group.files("x").dataDirectory().resolve("group.new/key.p12"));
    for (Request request : EnumSet.complementOf(EnumSet.of(Request.JOIN))) {
      try (Channel channel =
          Channel.request(stranger, token.address(), List.of(token.serverKey()), request, 1)) {
        assertThatThrownBy(() -> channel.response(String.class))
            .hasMessageContaining("not a member");
      }
    }
    assertThat(raftGreeting(new MemberKeys(group.files("a").key()))).isNotNegative();
    assertThatThrownBy(() -> raftGreeting(stranger)).isInstanceOf(IOException.class);
  }

  private void assertUsedTokenGivesNoSecrets(JoinToken token, Member joined) throws IOException {
    MemberKeys stranger =
        new MemberKeys(group.files("x").dataDirectory().resolve("group.new/key.p12"));
    var application =
        new Enrollment.Application(joined, token.secret(), LocalGroup.INSTALLATION, false);
    try (Channel channel =
        Channel.request(
            stranger, token.address(), List.of(token.serverKey()), Request.JOIN, application)) {
      assertThatThrownBy(() -> channel.response(Enrollment.Admission.class))
          .hasMessageContaining("another host's key");
    }
  }

  private int raftGreeting(MemberKeys keys) throws Exception {
    SSLContext context = SSLContext.getInstance("TLS");
    context.init(new KeyManager[] {keys}, new TrustManager[] {new PinnedKeys(_ -> true)}, null);
    try (SSLSocket socket =
        (SSLSocket)
            context
                .getSocketFactory()
                .createSocket("127.0.0.1", group.files("a").self().raftAddress().port())) {
      var parameters = socket.getSSLParameters();
      parameters.setApplicationProtocols(new String[] {"h2"});
      socket.setSSLParameters(parameters);
      return socket.getInputStream().read();
    }
  }

  private void assertRefused(JoinToken token, String reason) {
    assertThatThrownBy(() -> group.join("x", token)).hasMessageContaining(reason);
    assertThat(group.files("x").root()).doesNotExist();
    assertThat(InstallationSecrets.existIn(group.files("x").dataDirectory())).isFalse();
  }
}
