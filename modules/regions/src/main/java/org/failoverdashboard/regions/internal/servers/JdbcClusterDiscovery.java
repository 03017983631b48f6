package org.failoverdashboard.regions.internal.servers;

import static java.util.Objects.requireNonNullElse;

import jakarta.enterprise.context.ApplicationScoped;
import jakarta.inject.Inject;
import java.nio.file.Files;
import java.nio.file.Path;
import java.sql.Connection;
import java.sql.SQLException;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.failoverdashboard.common.errors.InvalidInputException;
import org.failoverdashboard.common.errors.InvalidInputException.Violation;
import org.failoverdashboard.common.events.Actor;
import org.failoverdashboard.common.network.HostPort;
import org.failoverdashboard.common.network.LocalAddress;
import org.failoverdashboard.common.secrets.MissingSecretException;
import org.failoverdashboard.regions.api.edits.ClusterDiscovery;
import org.failoverdashboard.regions.api.edits.ClusterForm;
import org.failoverdashboard.regions.api.edits.DiscoveryForm;
import org.failoverdashboard.regions.api.edits.InventoryEdit.CreateCluster;
import org.failoverdashboard.regions.api.edits.InventoryEditor;
import org.failoverdashboard.regions.api.edits.InventoryEditor.Options;
import org.failoverdashboard.regions.api.edits.ServerCheck;
import org.failoverdashboard.regions.api.errors.InventoryConflictException;
import org.failoverdashboard.regions.api.inventory.Credentials;
import org.failoverdashboard.regions.api.inventory.Inventory;
import org.failoverdashboard.regions.api.postgres.NodePrivilege;
import org.failoverdashboard.regions.api.postgres.NodeSetupScript;
import org.failoverdashboard.regions.api.postgres.PrivilegeQueries;
import org.failoverdashboard.regions.api.postgres.ServerFacts;
import org.failoverdashboard.regions.api.postgres.TopologyWalker;
import org.failoverdashboard.regions.api.postgres.TopologyWalker.Answer;
import org.failoverdashboard.regions.domain.DeclaredNode;
import org.failoverdashboard.regions.domain.DiscoveryForms;
import org.failoverdashboard.regions.domain.PasswordSource;
import org.failoverdashboard.regions.internal.secrets.NodePasswords;
import org.jspecify.annotations.Nullable;

/** Discovers a cluster over JDBC, using the same credentials for all servers. */
@ApplicationScoped
public class JdbcClusterDiscovery implements ClusterDiscovery {
  /** Optional privileges that docs/roles.sql does not grant. */
  private static final Set<String> OPTIONAL_PRIVILEGES =
      Set.of("end-sessions-of-superusers", "read-histories");

  private static final String REJECTION_MESSAGE = "Creating the cluster would fail: %s.";

  /** A placeholder, because a dry run records no events. */
  private static final Actor DRY_RUN_ACTOR = Actor.rule("dry-run");

  @Inject Inventory inventory;
  @Inject InventoryEditor editor;
  @Inject NodePasswords passwords;
  @Inject NodeAddressAllowlist addresses;
  private final ServerConnector connector = new ServerConnector();

  @Override
  public DiscoveredCluster discover(DiscoveryForm form) {
    DeclaredNode seed = DiscoveryForms.seed(form);
    Map<String, HostPort> addressOverrides = DiscoveryForms.addresses(form);
    Credentials credentials = new Credentials(seed.user(), resolvePassword(seed), seed.database());
    FirstAnswer first = querySeed(seed.address(), credentials);
    TopologyWalker topologyWalker =
        new TopologyWalker(address -> queryServer(address, credentials), addressOverrides);
    DiscoveredCluster discovered =
        DiscoveryForms.proposal(
            form, topologyWalker.from(seed.address(), first.facts()), seesStandbys(first));
    Stream<String> errors =
        Boolean.FALSE.equals(form.dryRun()) ? Stream.empty() : dryRunErrors(discovered.cluster());
    return new DiscoveredCluster(
        discovered.cluster(),
        discovered.complete(),
        Stream.of(discovered.notes().stream(), describeMissingPrivileges(first).stream(), errors)
            .flatMap(notes -> notes)
            .toList());
  }

  /** Returns the errors that creating the cluster would cause. */
  private Stream<String> dryRunErrors(ClusterForm cluster) {
    try {
      editor.edit(
          new CreateCluster(cluster), new Options(true, ServerCheck.REQUIRED), DRY_RUN_ACTOR);
      return Stream.empty();
    } catch (InvalidInputException invalidInput) {
      return invalidInput.violations().stream()
          .map(violation ->
              REJECTION_MESSAGE.formatted(violation.field() + " " + violation.reason()));
    } catch (InventoryConflictException conflict) {
      return Stream.of(REJECTION_MESSAGE.formatted(conflict.getMessage()));
    }
  }

  @Override
  public NodeSetupScript setupScript(
      @Nullable String host, @Nullable Integer port, String user, String database) {
    String hostOrLocalhost = host == null ? "localhost" : host;
    DeclaredNode serverNode =
        DiscoveryForms.seed(
            new DiscoveryForm(
                null, hostOrLocalhost, port, database, user, null, null, null, null, null, null));
    String localAddress =
        host == null ? LocalAddress.any() : LocalAddress.towards(serverNode.address());
    return NodeSetupScript.of(
            serverNode.user(), serverNode.database(), localAddress, serverNode.address().port())
        .withInContainer(runsInContainer());
  }

  /** Recognizes Kubernetes, Docker and Podman. */
  private static boolean runsInContainer() {
    return System.getenv("KUBERNETES_SERVICE_HOST") != null
        || Files.exists(Path.of("/.dockerenv"))
        || Files.exists(Path.of("/run/.containerenv"));
  }

  /** Without {@code pg_monitor}, every server appears to have no standbys. */
  private static boolean seesStandbys(FirstAnswer answer) {
    return answer.privileges().stream()
        .allMatch(privilege -> privilege.given() || !privilege.right().equals("watch"));
  }

  private record FirstAnswer(ServerFacts facts, List<NodePrivilege> privileges) {}

  /** Checks only the first server, because roles are replicated. */
  private static Optional<String> describeMissingPrivileges(FirstAnswer answer) {
    List<NodePrivilege> missingPrivileges =
        answer.privileges().stream()
            .filter(
                privilege -> !privilege.given() && !OPTIONAL_PRIVILEGES.contains(privilege.right()))
            .toList();
    if (missingPrivileges.isEmpty()) {
      return Optional.empty();
    }
    return Optional.of(
        "The database user lacks the privileges "
            + missingPrivileges.stream()
                .map(privilege -> privilege.neededFor() + " (" + privilege.grant() + ")")
                .collect(Collectors.joining("; ")));
  }

  private String resolvePassword(DeclaredNode seed) {
    try {
      return switch (seed.secret()) {
        case PasswordSource.Plain(String password) -> password;
        case PasswordSource.Reference(String reference) -> passwords.resolve(reference);
        case PasswordSource.Stored() ->
            throw new InvalidInputException(
                "password", "is missing; specify password or password_reference");
      };
    } catch (MissingSecretException missing) {
      throw new InvalidInputException(
          "password_reference", requireNonNullElse(missing.getMessage(), "cannot be resolved"));
    }
  }

  private FirstAnswer querySeed(HostPort address, Credentials credentials) {
    addresses
        .rejectionReason(address.host())
        .ifPresent(reason -> {
          throw new InvalidInputException("host", reason);
        });
    try (Connection connection = connector.open(address, credentials, inventory.tls())) {
      Optional<Violation> violation = ServerSupport.checkSupported(address, connection);
      if (violation.isPresent()) {
        throw new InvalidInputException(violation.get().field(), violation.get().reason());
      }
      return new FirstAnswer(
          DiscoveryQueries.readFacts(connection), PrivilegeQueries.query(connection));
    } catch (SQLException failure) {
      Violation violation = ConnectionErrorTranslator.translate(failure, address, credentials);
      throw new InvalidInputException(violation.field(), violation.reason());
    }
  }

  private Answer queryServer(HostPort address, Credentials credentials) {
    Optional<String> rejection = addresses.rejectionReason(address.host());
    if (rejection.isPresent()) {
      return new Answer.QueryFailed(rejection.get());
    }
    try (Connection connection = connector.open(address, credentials, inventory.tls())) {
      Optional<Violation> violation = ServerSupport.checkSupported(address, connection);
      return violation.isPresent()
          ? new Answer.QueryFailed(violation.get().reason())
          : new Answer.Facts(DiscoveryQueries.readFacts(connection));
    } catch (SQLException failure) {
      return new Answer.QueryFailed(
          ConnectionErrorTranslator.translate(failure, address, credentials).reason());
    }
  }
}
