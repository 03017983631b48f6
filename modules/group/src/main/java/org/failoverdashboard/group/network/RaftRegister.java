package org.failoverdashboard.group.network;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Consumer;
import java.util.stream.LongStream;
import org.apache.ratis.conf.Parameters;
import org.apache.ratis.conf.RaftProperties;
import org.apache.ratis.grpc.GrpcConfigKeys;
import org.apache.ratis.grpc.GrpcTlsConfig;
import org.apache.ratis.proto.RaftProtos.FollowerInfoProto;
import org.apache.ratis.proto.RaftProtos.LogEntryProto;
import org.apache.ratis.protocol.ClientId;
import org.apache.ratis.protocol.Message;
import org.apache.ratis.protocol.RaftClientReply;
import org.apache.ratis.protocol.RaftClientRequest;
import org.apache.ratis.protocol.RaftGroup;
import org.apache.ratis.protocol.RaftGroupId;
import org.apache.ratis.protocol.RaftPeer;
import org.apache.ratis.protocol.RaftPeerId;
import org.apache.ratis.protocol.SetConfigurationRequest;
import org.apache.ratis.protocol.TransferLeadershipRequest;
import org.apache.ratis.server.DivisionInfo;
import org.apache.ratis.server.RaftServer;
import org.apache.ratis.server.RaftServerConfigKeys;
import org.apache.ratis.server.storage.RaftStorage.StartupOption;
import org.apache.ratis.statemachine.TransactionContext;
import org.apache.ratis.statemachine.impl.BaseStateMachine;
import org.apache.ratis.thirdparty.io.netty.handler.ssl.SslProvider;
import org.apache.ratis.util.ExitUtils;
import org.apache.ratis.util.SizeInBytes;
import org.apache.ratis.util.TimeDuration;
import org.apache.ratis.util.function.CheckedSupplier;
import org.failoverdashboard.common.network.HostPort;
import org.failoverdashboard.group.domain.Epoch;
import org.failoverdashboard.group.domain.GroupException;
import org.failoverdashboard.group.domain.GroupState;
import org.failoverdashboard.group.domain.Member;
import org.failoverdashboard.group.domain.RaftWatchdog;
import org.jspecify.annotations.Nullable;

/**
 * Stores the group state in Apache Ratis, as a register with compare-and-set. Entries hold results
 * instead of commands, so members of different releases apply them alike.
 */
public final class RaftRegister implements AutoCloseable {
  private static final int FORMAT = 1;
  private static final long REQUEST_TIMEOUT_MS = 3_000;
  private static final long LEADER_TIMEOUT_MS = 2_000;
  private static final long QUICK_WRITE_MS = 750;
  private static final long SLOW_WRITE_MS = 2_000;

  record Entry(int format, GroupState state) {}

  private final RaftServer server;
  private final RaftServer.Division division;
  private final RaftGroupId groupId;
  private final ClientId client = ClientId.randomId();
  private final AtomicLong calls = new AtomicLong();
  private final AtomicInteger submitting = new AtomicInteger();
  private volatile long revision;
  private volatile boolean slow;
  private volatile @Nullable String failure;

  /**
   * @param onCommit also receives all earlier states again at startup
   */
  public RaftRegister(
      Path directory,
      Member self,
      GroupState state,
      MemberKeys keys,
      PinnedKeys trusted,
      Consumer<GroupState> onCommit)
      throws IOException {
    // Monitoring and routing must outlive a failure of Raft, such as on a full disk.
    ExitUtils.disableSystemExit();
    groupId = RaftGroupId.valueOf(state.id());
    Parameters parameters = new Parameters();
    GrpcConfigKeys.TLS.setConf(parameters, tls(keys, trusted));
    // A joining member knows no peers until the leader adds it. The log overrides this list.
    List<RaftPeer> peers =
        state.epoch().equals(Epoch.first(self.id())) ? List.of(peer(self)) : List.of();
    server =
        RaftServer.newBuilder()
            .setServerId(RaftPeerId.valueOf(self.id()))
            .setGroup(RaftGroup.valueOf(groupId, peers))
            .setProperties(properties(directory, self.raftAddress()))
            .setParameters(parameters)
            .setStateMachine(new Register(onCommit))
            .setOption(StartupOption.RECOVER)
            .build();
    try {
      server.start();
      division = server.getDivision(groupId);
    } catch (IOException | RuntimeException e) {
      server.close();
      throw new IOException("Raft cannot start in %s: %s".formatted(directory, e.getMessage()), e);
    }
  }

  static GrpcTlsConfig tls(MemberKeys keys, PinnedKeys trusted) {
    return GrpcTlsConfig.newBuilder()
        .setKeyManager(keys)
        .setTrustManager(trusted)
        .setMutualTls(true)
        .setSslProvider(SslProvider.JDK)
        .setProtocols("TLSv1.3")
        .build();
  }

  private static RaftProperties properties(Path directory, HostPort address) {
    RaftProperties properties = new RaftProperties();
    GrpcConfigKeys.Server.setPort(properties, address.port());
    GrpcConfigKeys.Server.setHost(
        properties, Listener.bindAddress(address).getAddress().getHostAddress());
    GrpcConfigKeys.setUseEpoll(properties, false);
    RaftServerConfigKeys.setStorageDir(properties, List.of(directory.toFile()));
    RaftServerConfigKeys.Rpc.setTimeoutMin(properties, TimeDuration.ONE_SECOND);
    RaftServerConfigKeys.Rpc.setTimeoutMax(
        properties, TimeDuration.valueOf(1_500, TimeUnit.MILLISECONDS));
    // By default, a leader that has lost its majority stays out of elections for 10 s.
    RaftServerConfigKeys.LeaderElection.setLeaderStepDownWaitTime(
        properties, TimeDuration.valueOf(2, TimeUnit.SECONDS));
    // The group grows from one voter to three at once, because two survive no loss.
    RaftServerConfigKeys.LeaderElection.setMemberMajorityAdd(properties, true);
    RaftServerConfigKeys.Log.Appender.setRetryPolicy(properties, "100ms,5, 1s,1000000000");
    RaftServerConfigKeys.Log.Appender.setBufferByteLimit(properties, SizeInBytes.valueOf("128KB"));
    RaftServerConfigKeys.Log.setWriteBufferSize(properties, SizeInBytes.valueOf("256KB"));
    return properties;
  }

  /** Returns why Ratis needs a restart. It closes itself after a long suspension of the host. */
  public Optional<String> failure() {
    return failure != null || division.getInfo().isAlive()
        ? Optional.ofNullable(failure)
        : Optional.of("it has stopped");
  }

  /** Does not take the lock of the log, whose holder may wait for the disk. */
  public RaftWatchdog.Sample sample(long currentRevision) {
    DivisionInfo info = division.getInfo();
    FollowerInfoProto follower = info.getRoleInfoProto().getFollowerInfo();
    boolean hearsLeader =
        follower.getLeaderInfo().hasId()
            && follower.getLeaderInfo().getLastRpcElapsedTimeMs() < LEADER_TIMEOUT_MS;
    long stored = followerIndexes().reduce(division.getRaftLog().getFlushIndex(), Math::max);
    long applied = info.getLastAppliedIndex();
    boolean idle = submitting.get() == 0 && follower.getOutstandingOp() <= 0;
    return new RaftWatchdog.Sample(
        info.isLeader(),
        hearsLeader || info.isLeaderReady(),
        idle && applied >= stored && revision >= currentRevision,
        applied);
  }

  private LongStream followerIndexes() {
    long[] indexes = division.getInfo().getFollowerMatchIndices();
    return indexes == null ? LongStream.empty() : LongStream.of(indexes);
  }

  /** Whether this member's disk delayed its last commit. */
  public boolean isSlow() {
    return slow;
  }

  /** Drops the connections to a member. TCP and gRPC would delay their retries by minutes. */
  public void reconnect(String member) {
    if (voters().contains(member)) {
      Thread.ofPlatform()
          .daemon()
          .name("raft-reconnect")
          .start(() ->
              server
                  .getServerRpc()
                  .handleException(RaftPeerId.valueOf(member), new IOException("No answer"), true));
    }
  }

  public boolean isLeader() {
    return division.getInfo().isLeaderReady();
  }

  /** Includes the former voters during a change. */
  public List<String> voters() {
    return division.getRaftConf().getAllPeers().stream().map(it -> it.getId().toString()).toList();
  }

  /** Returns false if another change took this revision. Only the leader can commit. */
  public boolean commit(GroupState next) throws IOException, InterruptedException {
    RaftClientRequest request =
        RaftClientRequest.newBuilder()
            .setClientId(client)
            .setServerId(server.getId())
            .setGroupId(groupId)
            .setCallId(calls.incrementAndGet())
            .setMessage(Message.valueOf(Json.write(new Entry(FORMAT, next))))
            .setType(RaftClientRequest.writeRequestType())
            .build();
    long index = submit(() -> division.getRaftLog().getNextIndex());
    Future<RaftClientReply> reply = submit(() -> server.submitClientRequestAsync(request));
    compareDisks(reply, index);
    return Boolean.parseBoolean(await(reply).getMessage().getContent().toStringUtf8());
  }

  /**
   * Ratis commits only what the leader has flushed. A slow leader gives way only if both followers
   * are quick, because slow members might never complete an election.
   */
  private void compareDisks(Future<RaftClientReply> reply, long index)
      throws IOException, InterruptedException {
    slow = isUnflushedAfter(QUICK_WRITE_MS, reply, index);
    if (slow
        && followerIndexes().filter(it -> it >= index).count() >= GroupState.SIZE - 1
        && isUnflushedAfter(SLOW_WRITE_MS - QUICK_WRITE_MS, reply, index)) {
      failure = "its disk is slower than those of the other members";
      throw new IOException("Raft did not write its log in time.");
    }
  }

  private boolean isUnflushedAfter(long millis, Future<RaftClientReply> reply, long index)
      throws InterruptedException {
    try {
      reply.get(millis, TimeUnit.MILLISECONDS);
      return false;
    } catch (ExecutionException _) {
      return false;
    } catch (TimeoutException _) {
      return division.getRaftLog().getFlushIndex() < index;
    }
  }

  /** Ratis logs in the caller's thread, so even an asynchronous call can wait for the disk. */
  private <T> T submit(CheckedSupplier<T, IOException> call) throws IOException {
    submitting.incrementAndGet();
    try {
      return call.get();
    } catch (IllegalStateException | IllegalArgumentException e) {
      throw new IOException("Raft refused the request: " + e, e);
    } finally {
      submitting.decrementAndGet();
    }
  }

  public void setVoters(List<Member> members, GroupState current)
      throws IOException, InterruptedException {
    // Ratis never considers a member caught up if it already has the whole log, as after a failed
    // attempt. This entry changes nothing.
    commit(current);
    await(
        submit(() ->
            server.setConfigurationAsync(
                new SetConfigurationRequest(
                    client,
                    server.getId(),
                    groupId,
                    calls.incrementAndGet(),
                    members.stream().map(RaftRegister::peer).toList()))));
  }

  public void transferLeadership(String member) throws IOException, InterruptedException {
    await(
        submit(() ->
            server.transferLeadershipAsync(
                new TransferLeadershipRequest(
                    client,
                    server.getId(),
                    groupId,
                    calls.incrementAndGet(),
                    RaftPeerId.valueOf(member),
                    REQUEST_TIMEOUT_MS))));
  }

  private static RaftClientReply await(Future<RaftClientReply> future)
      throws IOException, InterruptedException {
    try {
      RaftClientReply reply = future.get(REQUEST_TIMEOUT_MS, TimeUnit.MILLISECONDS);
      if (!reply.isSuccess()) {
        throw new IOException("Raft refused the request: " + reply.getException());
      }
      return reply;
    } catch (ExecutionException | TimeoutException e) {
      throw new IOException("Raft did not complete the request: " + e, e);
    }
  }

  private static RaftPeer peer(Member member) {
    return RaftPeer.newBuilder()
        .setId(member.id())
        .setAddress(member.raftAddress().toString())
        .build();
  }

  @Override
  public void close() throws IOException {
    // This ends a leader's heartbeats before Ratis logs anything, which a frozen disk would block.
    division.close();
    server.close();
  }

  /** Takes no snapshots, because an election adds only three entries of about 1 kB. */
  private final class Register extends BaseStateMachine {
    private final Consumer<GroupState> onCommit;

    Register(Consumer<GroupState> onCommit) {
      this.onCommit = onCommit;
    }

    /** An exception stops Ratis, which is safer than skipping an entry. */
    @Override
    public CompletableFuture<Message> applyTransaction(TransactionContext transaction) {
      LogEntryProto logEntry = transaction.getLogEntry();
      GroupState state = parse(logEntry.getStateMachineLogEntry().getLogData().toStringUtf8());
      boolean accepted = state.revision() > revision;
      if (accepted) {
        store(state);
        revision = state.revision();
      }
      updateLastAppliedTermIndex(logEntry.getTerm(), logEntry.getIndex());
      return CompletableFuture.completedFuture(Message.valueOf(Boolean.toString(accepted)));
    }

    private void store(GroupState state) {
      try {
        onCommit.accept(state);
      } catch (RuntimeException e) {
        failure = "it could not store the group's state";
        throw e;
      }
    }

    /** Ratis keeps running, but rejects all further entries. */
    @Override
    public void notifyLogFailed(Throwable cause, @Nullable LogEntryProto entry) {
      failure = "it could not write its log";
    }

    private static GroupState parse(String text) {
      try {
        Entry entry = Json.read(text, Entry.class);
        if (entry.format() > FORMAT) {
          throw new GroupException("A newer release wrote the group's state. Upgrade this member.");
        }
        return entry.state();
      } catch (IOException e) {
        throw new UncheckedIOException(e);
      }
    }
  }
}
