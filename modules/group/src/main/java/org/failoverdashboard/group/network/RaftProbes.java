package org.failoverdashboard.group.network;

import java.lang.System.Logger;
import java.lang.System.Logger.Level;
import java.time.Duration;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import org.apache.ratis.client.impl.ClientProtoUtils;
import org.apache.ratis.grpc.GrpcUtil;
import org.apache.ratis.proto.RaftProtos.GroupInfoReplyProto;
import org.apache.ratis.proto.RaftProtos.GroupInfoRequestProto;
import org.apache.ratis.proto.grpc.AdminProtocolServiceGrpc;
import org.apache.ratis.protocol.ClientId;
import org.apache.ratis.protocol.GroupInfoRequest;
import org.apache.ratis.protocol.RaftGroupId;
import org.apache.ratis.protocol.RaftPeerId;
import org.apache.ratis.thirdparty.com.google.protobuf.ByteString;
import org.apache.ratis.thirdparty.com.google.protobuf.UnknownFieldSet;
import org.apache.ratis.thirdparty.io.grpc.ManagedChannel;
import org.apache.ratis.thirdparty.io.grpc.netty.NettyChannelBuilder;
import org.apache.ratis.thirdparty.io.netty.channel.EventLoopGroup;
import org.apache.ratis.util.NettyUtils;
import org.failoverdashboard.common.time.Time;
import org.failoverdashboard.group.domain.Member;
import org.failoverdashboard.group.domain.MemberState;

/**
 * Tests the Raft port of each other member, because followers exchange nothing until an election.
 * Each probe opens a connection: a firewall may admit only established ones.
 */
public final class RaftProbes implements AutoCloseable {
  private static final Logger LOG = System.getLogger(RaftProbes.class.getName());
  private static final Duration INTERVAL = Duration.ofSeconds(2);
  private static final Duration RETRY_DELAY = Duration.ofMillis(400);
  private static final Duration TIMEOUT = Duration.ofSeconds(3);
  private static final Duration VALIDITY = Duration.ofSeconds(8);

  /** Fills whole packets. Ratis ignores the unknown field. */
  private static final UnknownFieldSet PADDING =
      UnknownFieldSet.newBuilder()
          .addField(
              10_000,
              UnknownFieldSet.Field.newBuilder()
                  .addLengthDelimited(ByteString.copyFrom(new byte[3_000]))
                  .build())
          .build();

  private final MemberState shared;
  private final MemberKeys keys;
  private final Consumer<String> onUnreachable;
  private final Time time;
  private final EventLoopGroup events = NettyUtils.newEventLoopGroup("raft-probe", 1, false);
  private final Set<String> probed = ConcurrentHashMap.newKeySet();
  private final Set<String> answering = ConcurrentHashMap.newKeySet();
  private final Map<String, Long> answeredNanos = new ConcurrentHashMap<>();
  private volatile boolean closed;

  /**
   * @param onUnreachable called every few seconds for a member that does not answer
   */
  public RaftProbes(
      MemberState shared, MemberKeys keys, Consumer<String> onUnreachable, Time time) {
    this.shared = shared;
    this.keys = keys;
    this.onUnreachable = onUnreachable;
    this.time = time;
  }

  public void probeNewMembers() {
    for (String member : shared.state().memberIds()) {
      if (!member.equals(shared.id()) && probed.add(member)) {
        Thread.ofPlatform().daemon().name("raft-probe").start(() -> repeat(member));
      }
    }
  }

  public boolean answeredLastProbe(String member) {
    return answering.contains(member);
  }

  /** Tolerates one lost probe. */
  public boolean answeredRecently(String member) {
    Long last = answeredNanos.get(member);
    return last != null && time.nanoTime() - last < VALIDITY.toNanos();
  }

  private void repeat(String id) {
    long reportedNanos = time.nanoTime();
    for (Optional<Member> member = shared.state().member(id);
        member.isPresent() && !closed;
        member = shared.state().member(id)) {
      if (probe(member.get())) {
        answering.add(id);
        answeredNanos.put(id, time.nanoTime());
      } else {
        answering.remove(id);
      }
      if (!answeredRecently(id) && time.nanoTime() - reportedNanos > VALIDITY.toNanos()) {
        reportedNanos = time.nanoTime();
        onUnreachable.accept(id);
      }
      try {
        time.sleep(answeredLastProbe(id) ? INTERVAL : RETRY_DELAY);
      } catch (InterruptedException _) {
        return;
      }
    }
  }

  /** Whether Ratis answers at the member's address, with its key and its id. */
  public boolean probe(Member member) {
    try {
      ManagedChannel channel = connect(member);
      try {
        GroupInfoReplyProto reply =
            AdminProtocolServiceGrpc.newBlockingStub(channel)
                .withDeadlineAfter(TIMEOUT.toMillis(), TimeUnit.MILLISECONDS)
                .groupInfo(request(member));
        return reply.getRole().getSelf().getId().toStringUtf8().equals(member.id());
      } finally {
        channel.shutdownNow();
      }
    } catch (RuntimeException e) {
      LOG.log(Level.DEBUG, "No answer from the Raft port of " + member.name(), e);
      return false;
    }
  }

  private ManagedChannel connect(Member member) {
    return NettyChannelBuilder.forTarget(member.raftAddress().toString())
        .proxyDetector(_ -> null)
        .sslContext(
            GrpcUtil.buildSslContextForClient(
                RaftRegister.tls(keys, new PinnedKeys(member.keys()::contains))))
        .channelType(NettyUtils.getSocketChannelClass(events))
        .eventLoopGroup(events)
        .directExecutor()
        .build();
  }

  private GroupInfoRequestProto request(Member member) {
    GroupInfoRequest request =
        new GroupInfoRequest(
            ClientId.randomId(),
            RaftPeerId.valueOf(member.id()),
            RaftGroupId.valueOf(shared.state().id()),
            0);
    return ClientProtoUtils.toGroupInfoRequestProto(request).toBuilder()
        .setUnknownFields(PADDING)
        .build();
  }

  @Override
  public void close() {
    closed = true;
    var _ = events.shutdownGracefully(100, 1_000, TimeUnit.MILLISECONDS);
  }
}
