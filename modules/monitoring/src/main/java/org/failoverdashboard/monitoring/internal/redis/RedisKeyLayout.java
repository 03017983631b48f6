package org.failoverdashboard.monitoring.internal.redis;

import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.concurrent.TimeUnit;
import org.failoverdashboard.regions.api.inventory.ClusterId;
import org.redisson.api.BatchOptions;
import org.redisson.api.RBatch;
import org.redisson.api.RScoredSortedSetAsync;
import org.redisson.api.RedissonClient;

/**
 * Defines the Redis keys and topics of the live state, and writes to them.
 *
 * <ul>
 *   <li>{@code failover:view:{cluster}:INSTANCE}: the latest {@link SharedViewMessage}, which
 *       expires unless its instance renews it;
 *   <li>{@code failover:observers:{cluster}}: the instances that monitor the cluster, scored by
 *       their last write in epoch milliseconds;
 *   <li>{@code failover:changes}: a topic of {@link SharedViewMessage} messages;
 *   <li>{@code failover:polls}: a topic of the load balancer polls that each instance received;
 *   <li>{@code failover:inventory}: a topic whose messages name an instance that edited the
 *       inventory, so that the others refresh it.
 * </ul>
 *
 * <p>The cluster id is the hash tag, so that in Redis Cluster all its keys share a slot.
 */
final class RedisKeyLayout {
  static final Duration TIME_TO_LIVE = Duration.ofSeconds(15);
  static final String CHANGES_TOPIC = "failover:changes";
  static final String INVENTORY_TOPIC = "failover:inventory";
  static final String POLLS_TOPIC = "failover:polls";

  /** TCP needs several round trips to send a full pipeline to another region. */
  private static final Duration WRITE_TIMEOUT = Duration.ofSeconds(2);

  private RedisKeyLayout() {}

  static String viewKey(ClusterId cluster, String instanceName) {
    return "failover:view:{" + cluster + "}:" + instanceName;
  }

  static String instancesKey(ClusterId cluster) {
    return "failover:observers:{" + cluster + "}";
  }

  /**
   * Stores and publishes the views in one pipeline.
   *
   * @throws org.redisson.client.RedisException if Redis does not respond in time
   */
  static void write(RedissonClient redis, List<SharedViewMessage> documents) {
    RBatch batch =
        redis.createBatch(
            BatchOptions.defaults()
                .responseTimeout(WRITE_TIMEOUT.toMillis(), TimeUnit.MILLISECONDS));
    documents.forEach(document -> addView(batch, document));
    batch.execute();
  }

  private static void addView(RBatch batch, SharedViewMessage document) {
    ClusterId cluster = document.view().id();
    String json = document.toJson();
    var _ =
        batch.<String>getBucket(viewKey(cluster, document.instance())).setAsync(json, TIME_TO_LIVE);
    addInstance(batch, cluster, document.instance(), document.at());
    var _ = batch.getTopic(CHANGES_TOPIC).publishAsync(json);
  }

  private static void addInstance(
      RBatch batch, ClusterId cluster, String instanceName, Instant writtenAt) {
    RScoredSortedSetAsync<String> instances = batch.getScoredSortedSet(instancesKey(cluster));
    long cutoffMillis = writtenAt.minus(TIME_TO_LIVE).toEpochMilli();
    var _ = instances.addAsync(writtenAt.toEpochMilli(), instanceName);
    var _ = instances.removeRangeByScoreAsync(0, true, cutoffMillis, true);
    var _ = instances.expireAsync(TIME_TO_LIVE);
  }
}
