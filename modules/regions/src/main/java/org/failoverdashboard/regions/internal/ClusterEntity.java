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
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.UUID;
import org.failoverdashboard.common.postgres.Lsn;
import org.failoverdashboard.common.secrets.SecretCipher;
import org.failoverdashboard.regions.api.inventory.CloudNativePgRef;
import org.failoverdashboard.regions.api.inventory.Cluster;
import org.failoverdashboard.regions.api.inventory.ClusterId;
import org.failoverdashboard.regions.api.inventory.Node;
import org.failoverdashboard.regions.api.inventory.NodeId;
import org.failoverdashboard.regions.api.inventory.PatroniApi;
import org.failoverdashboard.regions.api.inventory.Suspension;
import org.failoverdashboard.regions.api.inventory.SynchronousQuorum;
import org.failoverdashboard.regions.api.policy.Policy;
import org.failoverdashboard.regions.api.policy.PolicyForm;
import org.failoverdashboard.regions.domain.DeclaredCluster;
import org.failoverdashboard.regions.domain.DeclaredRouting;
import org.failoverdashboard.regions.internal.secrets.StoredPatroni;
import org.failoverdashboard.regions.internal.secrets.StoredRouting;
import org.hibernate.annotations.JdbcTypeCode;
import org.hibernate.type.SqlTypes;
import org.jspecify.annotations.Nullable;

/**
 * The JPA entity for a cluster and its nodes, which share one version.
 *
 * <p>The term and primary are written only on insert. After that, only the failover module changes
 * them, by compare-and-set.
 */
@Entity
@Table(name = "cluster")
public class ClusterEntity {
  /** Ignores unknown fields, which a newer version may have written. */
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
  private @Nullable SuspensionColumns pausedBy;

  /** Sorted. */
  @JdbcTypeCode(SqlTypes.ARRAY)
  private List<String> tags = List.of();

  /** The {@link PatroniApi} address without its password, or null. */
  private @Nullable String patroni;

  @Column(name = "patroni_password")
  private byte @Nullable [] patroniPassword;

  /** A {@link CloudNativePgRef}, or null. */
  private @Nullable String cloudnativepg;

  /** A {@link DeclaredRouting} as JSON, or null. */
  @JdbcTypeCode(SqlTypes.JSON)
  @Column(name = "client_routing")
  private @Nullable String clientRouting;

  @Column(name = "client_secrets")
  private byte @Nullable [] clientSecrets;

  @Column(updatable = false)
  private long term;

  @Column(name = "primary_node", updatable = false)
  private @Nullable UUID primaryNode;

  @Column(name = "quorum_revision", insertable = false, updatable = false)
  private long quorumRevision;

  @Column(name = "quorum_primary", insertable = false, updatable = false)
  private @Nullable UUID quorumPrimary;

  @Column(name = "quorum_timeline", insertable = false, updatable = false)
  private int quorumTimeline;

  @Column(name = "quorum_standbys", insertable = false, updatable = false)
  @JdbcTypeCode(SqlTypes.ARRAY)
  private List<String> quorumStandbys = List.of();

  @Column(name = "quorum_settled", insertable = false, updatable = false)
  private boolean quorumSettled;

  @Column(name = "quorum_applied_revision", insertable = false, updatable = false)
  private long quorumAppliedRevision;

  @Column(name = "quorum_applied_standbys", insertable = false, updatable = false)
  @JdbcTypeCode(SqlTypes.ARRAY)
  private List<String> quorumAppliedStandbys = List.of();

  @Column(name = "quorum_applied_position", insertable = false, updatable = false)
  private long quorumAppliedPosition;

  @OneToMany(mappedBy = "cluster", cascade = CascadeType.ALL, orphanRemoval = true)
  private List<NodeEntity> nodes = new ArrayList<>();

  @Version private long version;

  @SuppressWarnings("NullAway.Init") // for Jakarta Persistence, which fills the fields
  protected ClusterEntity() {}

  ClusterEntity(UUID id, DeclaredCluster cluster) {
    this.id = id;
    name = cluster.name();
    updateFrom(cluster);
  }

  /** Updates the policy, pause state, tags and CloudNativePG resource. */
  final void updateFrom(DeclaredCluster cluster) {
    policy = toColumn(cluster.policy());
    paused = cluster.paused();
    pausedBy = paused ? pausedBy : null;
    tags = cluster.tags();
    cloudnativepg = cluster.cloudNativePg() == null ? null : cluster.cloudNativePg().toString();
  }

  void updatePatroni(DeclaredCluster cluster, SecretCipher cipher) {
    String displayAddress = cluster.patroni() == null ? null : cluster.patroni().displayAddress();
    String patroniSecret = cluster.patroniSecret();
    if (patroniSecret != null) {
      patroniPassword = cipher.encrypt(id, patroniSecret);
    } else if (!Objects.equals(displayAddress, patroni)) {
      patroniPassword = null;
    }
    patroni = displayAddress;
  }

  void updateRouting(DeclaredRouting next, SecretCipher cipher) {
    StoredRouting stored = routing();
    if (!next.equals(stored.declared())) {
      clientSecrets = stored.encryptFor(next, cipher);
      clientRouting = next.toJson();
    }
  }

  StoredRouting routing() {
    return new StoredRouting(
        id,
        DeclaredRouting.fromJson(clientRouting),
        clientSecrets == null ? null : ByteBuffer.wrap(clientSecrets));
  }

  Optional<CloudNativePgRef> cloudNativePg() {
    return Optional.ofNullable(cloudnativepg).flatMap(CloudNativePgRef::parse);
  }

  Optional<StoredPatroni> patroni() {
    return Optional.ofNullable(patroni)
        .flatMap(PatroniApi::parse)
        .map(api ->
            new StoredPatroni(
                api, patroniPassword == null ? null : ByteBuffer.wrap(patroniPassword)));
  }

  void setSuspension(Suspension suspension) {
    pausedBy = paused ? new SuspensionColumns(suspension) : null;
  }

  /** Sets the initial primary. It has no effect after the row is inserted. */
  void setInitialPrimary(UUID node) {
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

  Cluster toCluster(Map<String, String> domainsByRegion) {
    return new Cluster(
            new ClusterId(id),
            name,
            fromColumn(policy),
            nodes.stream()
                .map(node -> node.toNode(domainsByRegion))
                .sorted(Comparator.comparing(Node::name))
                .toList(),
            term,
            primaryNode == null ? null : new NodeId(primaryNode),
            paused,
            SuspensionColumns.toSuspension(pausedBy),
            tags,
            version)
        .withLatest(
            new SynchronousQuorum(
                quorumRevision,
                quorumPrimary == null ? null : new NodeId(quorumPrimary),
                quorumTimeline,
                quorumStandbys,
                quorumSettled,
                quorumAppliedRevision != quorumRevision || quorumAppliedStandbys.isEmpty()
                    ? null
                    : new SynchronousQuorum.Applied(
                        quorumAppliedStandbys, new Lsn(quorumAppliedPosition))));
  }

  static String toColumn(Policy policy) {
    return JSON.valueToTree(PolicyForm.of(policy)).toString();
  }

  static Policy fromColumn(String column) {
    try {
      return JSON.readValue(column, PolicyForm.class).or(Policy.FASTEST);
    } catch (JsonProcessingException parseFailure) {
      throw new IllegalStateException(
          "The column cluster.policy does not contain a valid policy", parseFailure);
    }
  }
}
