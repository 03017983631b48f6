package org.failoverdashboard.group;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.cert.CertificateException;
import java.sql.SQLException;
import java.time.Duration;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.UUID;
import java.util.function.Function;
import java.util.function.IntConsumer;
import org.failoverdashboard.common.network.HostPort;
import org.failoverdashboard.common.secrets.Sha256;
import org.failoverdashboard.common.time.Time;
import org.failoverdashboard.embedded.FileOperations;
import org.failoverdashboard.embedded.InstallationSecrets;
import org.failoverdashboard.group.database.InstalledPostgres;
import org.failoverdashboard.group.database.MemberDatabase;
import org.failoverdashboard.group.domain.GroupException;
import org.failoverdashboard.group.domain.GroupState;
import org.failoverdashboard.group.domain.Heartbeat;
import org.failoverdashboard.group.domain.Member;
import org.failoverdashboard.group.network.Channel;
import org.failoverdashboard.group.network.Listener;
import org.failoverdashboard.group.network.MemberKeys;
import org.failoverdashboard.group.network.Request;
import org.jspecify.annotations.Nullable;

/**
 * Makes a data directory a member. It prepares everything beside the directory {@code group}, and
 * renames it last.
 */
public record Enrollment(
    Path dataDirectory, String name, String region, HostPort address, Time time) {
  public static final Duration TOKEN_LIFETIME = Duration.ofHours(1);

  /** The first member may still be starting. */
  private static final int CONNECT_ATTEMPTS = 10;

  /**
   * @param preview asks only for the settings
   */
  record Application(
      Member member, String secret, Heartbeat.Installation installation, boolean preview) {}

  /**
   * @param secrets null in the response to a preview, which does not use up the token
   * @param settings only in the response to a preview
   */
  record Admission(
      GroupState state,
      @Nullable InstallationSecrets secrets,
      @Nullable Map<String, String> settings) {}

  /** Checks the name, the region and both ports, and changes nothing. */
  public void check() throws IOException {
    Member member = member(List.of());
    for (HostPort port : List.of(address, member.raftAddress())) {
      new Listener(Listener.bindAddress(port)).close();
    }
  }

  /**
   * Creates a group of one. The directory of an earlier group is kept as {@code group.before-TIME}.
   *
   * @param load receives the new server's port, to restore existing data
   */
  public JoinToken create(InstalledPostgres postgres, IntConsumer load)
      throws IOException, SQLException {
    FileOperations.remove(staging().root());
    MemberKeys keys = prepare();
    Member self = member(keys.fingerprints());
    InstallationSecrets secrets = InstallationSecrets.in(dataDirectory);
    MemberDatabase.create(
        MemberDatabase.settings(staging().postgres(), postgres, secrets), secrets, time, load);
    if (GroupFiles.in(dataDirectory).exists()) {
      Retirement.inherit(GroupFiles.in(dataDirectory), staging());
    }
    JoinToken token = JoinToken.generate(address, postgres.version(), keys);
    finish(
        self,
        GroupState.first(UUID.randomUUID(), postgres.version(), self)
            .invite(token.secret(), time.now().plus(TOKEN_LIFETIME)));
    return token;
  }

  /** Joins a group. A repeated attempt keeps its key, so it does not use the token twice. */
  public void join(JoinToken token, Heartbeat.Installation installation)
      throws IOException, InterruptedException {
    join(token, installation, _ -> installation);
  }

  /**
   * @param adopt receives the inviting member's settings before this host is admitted. It returns
   *     the installation that results, or throws if this host cannot use them
   */
  public void join(
      JoinToken token,
      Heartbeat.Installation installation,
      Function<Map<String, String>, Heartbeat.Installation> adopt)
      throws IOException, InterruptedException {
    MemberKeys keys = prepare();
    Member self = member(keys.fingerprints());
    Admission preview =
        apply(token, keys, new Application(self, token.secret(), installation, true));
    Heartbeat.Installation adopted = adopt.apply(Objects.requireNonNull(preview.settings()));
    Admission admission = apply(token, keys, new Application(self, token.secret(), adopted, false));
    InstallationSecrets secrets = Objects.requireNonNull(admission.secrets());
    if (InstallationSecrets.existIn(dataDirectory)
        && !InstallationSecrets.in(dataDirectory).equals(secrets)) {
      setAside(dataDirectory.resolve("secrets.properties"));
    }
    secrets.saveIn(dataDirectory);
    finish(self, admission.state());
  }

  private Admission apply(JoinToken token, MemberKeys keys, Application application)
      throws InterruptedException {
    for (int attempt = 1; ; attempt++) {
      try (Channel channel =
          Channel.request(
              keys, token.address(), List.of(token.serverKey()), Request.JOIN, application)) {
        return channel.response(Admission.class);
      } catch (IOException e) {
        if (e.getCause() instanceof CertificateException) {
          throw new GroupException(
              "The server at %s did not issue this token, so the token was not sent. Create a new one with ./failover group invite on a member."
                  .formatted(token.address()),
              e);
        }
        if (attempt == CONNECT_ATTEMPTS) {
          throw new GroupException(
              "Cannot reach the member at %s: %s. Check that it runs, and that this port and the next are open between all members."
                  .formatted(token.address(), e.getMessage()),
              e);
        }
        time.sleep(Duration.ofSeconds(2));
      }
    }
  }

  private MemberKeys prepare() throws IOException {
    // A failed attempt to create a group may have left one.
    FileOperations.remove(staging().postgres());
    Files.createDirectories(staging().raft());
    MemberKeys.generate(staging().key());
    return new MemberKeys(staging().key());
  }

  private Member member(List<String> keys) {
    return new Member(
        "m" + HexFormat.of().formatHex(Sha256.of(keys.toString()), 0, 8),
        name,
        region,
        address,
        keys);
  }

  private void finish(Member self, GroupState state) throws IOException {
    staging().save(self);
    staging().save(state);
    Path target = GroupFiles.in(dataDirectory).root();
    setAside(target);
    FileOperations.moveDurably(staging().root(), target);
    // The group has its own copy of this data, and nothing may run it as a second installation.
    setAside(dataDirectory.resolve("control"));
  }

  private void setAside(Path path) throws IOException {
    if (Files.exists(path)) {
      FileOperations.moveDurably(
          path, path.resolveSibling(path.getFileName() + ".before-" + time.now().getEpochSecond()));
    }
  }

  private GroupFiles staging() {
    return new GroupFiles(dataDirectory.resolve("group.new"));
  }
}
