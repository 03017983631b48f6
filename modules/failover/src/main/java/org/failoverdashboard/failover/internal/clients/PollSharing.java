package org.failoverdashboard.failover.internal.clients;

import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.stream.Collectors;
import org.failoverdashboard.common.time.Time;
import org.failoverdashboard.failover.api.InstanceRegistry;
import org.failoverdashboard.failover.api.LoadBalancerPolls;
import org.failoverdashboard.failover.api.RunningInstance;
import org.failoverdashboard.monitoring.api.sharing.PollChannel;

/**
 * Merges the polls of all instances. A load balancer may ask any of them about any node, so one
 * instance alone would report nodes as missing.
 *
 * <p>A message has the instance's name on its first line, and then one poll on each line: the
 * cluster, the node, the client and whether it had the token.
 */
public final class PollSharing {
  private static final Duration MAX_MESSAGE_AGE = Duration.ofSeconds(3);

  private final LoadBalancerPolls polls;
  private final PollChannel channel;
  private final InstanceRegistry instances;
  private final String instanceName;
  private final Time time;
  private final Map<String, Long> receivedNanos = new ConcurrentHashMap<>();

  public PollSharing(
      LoadBalancerPolls polls,
      PollChannel channel,
      InstanceRegistry instances,
      String instanceName,
      Time time) {
    this.polls = polls;
    this.channel = channel;
    this.instances = instances;
    this.instanceName = instanceName;
    this.time = time;
  }

  public void share() {
    List<String> peers =
        instances.all().stream()
            .filter(it ->
                !it.name().equals(instanceName)
                    && it.age().compareTo(RunningInstance.HEARTBEAT_TIMEOUT) < 0)
            .map(RunningInstance::name)
            .toList();
    receivedNanos.values().removeIf(nanos -> time.nanoTime() - nanos > MAX_MESSAGE_AGE.toNanos());
    polls.setComplete(receivedNanos.keySet().containsAll(peers));
    List<LoadBalancerPolls.Poll> recent = polls.drainUnshared();
    // While the control database is unavailable, all heartbeats look overdue.
    if (instances.all().size() > 1 || !receivedNanos.isEmpty()) {
      channel.publishPolls(
          recent.stream()
              .map(poll ->
                  "\n%s %s %s %s"
                      .formatted(poll.cluster(), poll.node(), poll.client(), poll.hasToken()))
              .collect(Collectors.joining("", instanceName, "")));
    }
  }

  public void receive(String message) {
    String sender = message.lines().findFirst().orElse(instanceName);
    if (!sender.equals(instanceName)) {
      receivedNanos.put(sender, time.nanoTime());
      message
          .lines()
          .skip(1)
          .map(line -> line.split(" ", -1))
          .filter(fields -> fields.length >= 3)
          .forEach(fields ->
              polls.merge(
                  new LoadBalancerPolls.Poll(
                      fields[0],
                      fields[1],
                      fields[2],
                      fields.length > 3 && Boolean.parseBoolean(fields[3]))));
    }
  }
}
