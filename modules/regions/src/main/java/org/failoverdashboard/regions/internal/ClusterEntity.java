package org.failoverdashboard.regions.internal;

import com.fasterxml.jackson.core.JsonProcessingException;
import com.fasterxml.jackson.databind.DeserializationFeature;
import com.fasterxml.jackson.databind.json.JsonMapper;
import jakarta.persistence.AttributeOverride;
import jakarta.persistence.CascadeType;
import jakarta.persistence.Column;
import jakarta.persistence.Embedded;
import jakarta.persistence.Entity;
import jakarta.persistence.Id;
import jakarta.persistence.OneToMany;
import jakarta.persistence.Table;
import jakarta.persistence.Version;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.UUID;
import java.util.function.Function;
import org.failoverdashboard.regions.api.inventory.Cluster;
import org.failoverdashboard.regions.api.inventory.ClusterId;
import org.failoverdashboard.regions.api.inventory.HandsOff;
import org.failoverdashboard.regions.api.inventory.Node;
import org.failoverdashboard.regions.api.inventory.NodeId;
import org.failoverdashboard.regions.api.inventory.PatroniApi;
import org.failoverdashboard.regions.api.policy.Policy;
import org.failoverdashboard.regions.api.policy.PolicyForm;
import org.failoverdashboard.regions.domain.DeclaredCluster;
import org.failoverdashboard.regions.internal.secrets.StoredPatroni;
import org.hibernate.annotations.JdbcTypeCode;
import org.hibernate.type.SqlTypes;
import org.jspecify.annotations.Nullable;

/**
 * A row of {@code cluster} with its nodes: one aggregate, one version.
 *
 * <p>Term and primary are written once, when the row is made. After that they change only by the
 * failover module's compare-and-set; no update from here ever carries them.
 */
@Entity
@Table(name = "cluster")
public class ClusterEntity {
  /** Lenient: a newer version of the program may have written fields this one does not know. */
  private static final JsonMapper JSON =
      JsonMapper.builder().disable(DeserializationFeature.FAIL_ON_UNKNOWN_PROPERTIES).build();

  @Id private UUID id;

  @Column(updatable = false)
  private String name;

  /** A {@link PolicyForm} as JSON. */
  @JdbcTypeCode(SqlTypes.JSON)
  private String policy = "";

  private boolean paused;

  @Embedded
  @AttributeOverride(name = "actorKind", column = @Column(name = "paused_kind"))
  @AttributeOverride(name = "actorName", column = @Column(name = "paused_by"))
  @AttributeOverride(name = "since", column = @Column(name = "paused_at"))
  @AttributeOverride(name = "reason", column = @Column(name = "paused_reason"))
  @AttributeOverride(name = "until", column = @Column(name = "paused_until"))
  private @Nullable HandsOffColumns pausedBy;

  /** Sorted. */
  @JdbcTypeCode(SqlTypes.ARRAY)
  private List<String> tags = List.of();

  /** A {@link PatroniApi} as people see it; null where there is none. */
  private @Nullable String patroni;

  @Column(name = "patroni_password")
  private byte @Nullable [] patroniPassword;

  @Column(updatable = false)
  private long term;

  @Column(name = "primary_node", updatable = false)
  private @Nullable UUID primaryNode;

  @OneToMany(mappedBy = "cluster", cascade = CascadeType.ALL, orphanRemoval = true)
  private List<NodeEntity> nodes = new ArrayList<>();

  @Version private long version;

  @SuppressWarnings("NullAway.Init") // for Jakarta Persistence, which fills the fields
  protected ClusterEntity() {}

  ClusterEntity(UUID id, DeclaredCluster cluster) {
    this.id = id;
    name = cluster.name();
    take(cluster);
  }

  /** Takes over what a cluster has of its own: policy, pause and tags. */
  final void take(DeclaredCluster cluster) {
    policy = toColumn(cluster.policy());
    paused = cluster.paused();
    pausedBy = paused ? pausedBy : null;
    tags = cluster.tags();
  }

  /**
   * @param seal closes a password that somebody just sent
   */
  void takePatroni(DeclaredCluster cluster, Function<String, byte[]> seal) {
    String shown = cluster.patroni() == null ? null : cluster.patroni().shown();
    String secret = cluster.patroniSecret();
    if (secret != null) {
      patroniPassword = seal.apply(secret);
    } else if (!Objects.equals(shown, patroni)) {
      patroniPassword = null;
    }
    patroni = shown;
  }

  Optional<StoredPatroni> patroni() {
    return Optional.ofNullable(patroni)
        .flatMap(PatroniApi::parse)
        .map(api ->
            new StoredPatroni(
                api, patroniPassword == null ? null : ByteBuffer.wrap(patroniPassword)));
  }

  void pausedBy(HandsOff said) {
    pausedBy = paused ? new HandsOffColumns(said) : null;
  }

  /** Only before the row is written: later the failover module alone names the primary. */
  void startWithPrimary(UUID node) {
    primaryNode = node;
  }

  UUID id() {
    return id;
  }

  String name() {
    return name;
  }

  boolean paused() {
    return paused;
  }

  List<NodeEntity> nodes() {
    return nodes;
  }

  long version() {
    return version;
  }

  Cluster toCluster() {
    return new Cluster(
        new ClusterId(id),
        name,
        fromColumn(policy),
        nodes.stream().map(NodeEntity::toNode).sorted(Comparator.comparing(Node::name)).toList(),
        term,
        primaryNode == null ? null : new NodeId(primaryNode),
        paused,
        HandsOffColumns.read(pausedBy),
        tags,
        version);
  }

  private static String toColumn(Policy policy) {
    try {
      return JSON.writeValueAsString(PolicyForm.of(policy));
    } catch (JsonProcessingException impossible) {
      throw new IllegalStateException("a policy is always writable", impossible);
    }
  }

  private static Policy fromColumn(String column) {
    try {
      return JSON.readValue(column, PolicyForm.class).or(Policy.FASTEST);
    } catch (JsonProcessingException damaged) {
      throw new IllegalStateException("cluster.policy holds no policy", damaged);
    }
  }
}
