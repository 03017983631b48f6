package org.failoverdashboard.web.page;

import static java.util.Objects.requireNonNullElse;

import jakarta.annotation.PostConstruct;
import jakarta.enterprise.context.RequestScoped;
import jakarta.faces.context.FacesContext;
import jakarta.inject.Inject;
import jakarta.inject.Named;
import java.nio.charset.StandardCharsets;
import java.util.Base64;
import java.util.List;
import java.util.Set;
import java.util.UUID;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.failoverdashboard.common.errors.InvalidInputException;
import org.failoverdashboard.common.secrets.MissingSecretException;
import org.failoverdashboard.common.secrets.SecretCipher;
import org.failoverdashboard.regions.api.edits.CloudRegions;
import org.failoverdashboard.regions.api.edits.ClusterDiscovery;
import org.failoverdashboard.regions.api.edits.ClusterForm;
import org.failoverdashboard.regions.api.edits.DiscoveryForm;
import org.failoverdashboard.regions.api.edits.InventoryEdit;
import org.failoverdashboard.regions.api.edits.NodeForm;
import org.failoverdashboard.regions.api.edits.RegionForm;
import org.failoverdashboard.regions.api.policy.PolicyForm;
import org.failoverdashboard.regions.api.postgres.NodeSetupScript;
import org.jspecify.annotations.Nullable;

/**
 * Backing bean of the "Add a cluster" page. It shows the setup commands, discovers the nodes and
 * adds the cluster with automatic failover off.
 */
@Named("discoverPage")
@RequestScoped
public class InventoryDiscoverPage {
  private static final String[] FIELDS = {
    "name", "host", "port", "database", "user", "password", "password_reference", "region"
  };
  private static final String USER = "failover";
  private static final String DATABASE = "postgres";
  private static final String PASSWORD = "password";

  private static final String INCOMPLETE = "incomplete";

  /** Hidden field with the encrypted password, so that the user enters it only once. */
  private static final String SEALED = "sealed";

  @Inject private ClusterDiscovery discovery;
  @Inject private InventoryPage inventory;
  @Inject private SecretCipher secretCipher;
  @Inject private SubmittedForm form;
  private ClusterDiscovery.@Nullable DiscoveredCluster found;
  private @Nullable NodeSetupScript nodeSetupScript;

  @PostConstruct
  void begin() {
    if (!FacesContext.getCurrentInstance().isPostback()) {
      form.getValues().put("user", USER);
    }
  }

  public void find() {
    find(true);
  }

  private void find(boolean only) {
    form.tryEdit(() -> {
      decryptPassword();
      found = discovery.discover(asked(only));
      encryptPassword();
    });
  }

  /** Adds the cluster with automatic failover off, so that the user reviews readiness first. */
  public void create() {
    find(false);
    if (found == null) {
      return;
    }
    if (!found.complete() && !Boolean.TRUE.equals(form.getValues().get(INCOMPLETE))) {
      form.addError(
          INCOMPLETE, "Some nodes were not found. Fix the problems above, or select this option.");
    } else {
      form.getValues().put("automatic_failover", false);
      var cluster = found.cluster();
      inventory.save(
          () ->
              new InventoryEdit.CreateCluster(
                  new ClusterForm(
                      cluster.name(),
                      form.read(PolicyForm.class, "automatic_failover", "max_loss_bytes"),
                      null,
                      null,
                      cluster.nodes())),
          true,
          "/inventory/clusters/" + cluster.name());
    }
  }

  private void encryptPassword() {
    String password = form.text(PASSWORD);
    if (password != null) {
      byte[] sealed = secretCipher.encrypt(context(), password);
      form.getValues().put(SEALED, Base64.getEncoder().encodeToString(sealed));
    }
  }

  private void decryptPassword() {
    String sealed = form.text(SEALED);
    if (sealed == null || form.text(PASSWORD) != null || form.text("password_reference") != null) {
      return;
    }
    try {
      form.getValues()
          .put(PASSWORD, secretCipher.decrypt(context(), Base64.getDecoder().decode(sealed)));
    } catch (MissingSecretException | IllegalArgumentException ofAnotherServer) {
      throw new InvalidInputException(
          PASSWORD, "must be entered again because the connection details changed");
    }
  }

  /** Binds the encrypted password to the servers for which it was entered. */
  private UUID context() {
    String servers =
        Stream.of("host", "port", "database", "user", "addresses")
            .map(name -> String.valueOf(form.text(name)))
            .collect(Collectors.joining("\n"));
    return UUID.nameUUIDFromBytes(servers.getBytes(StandardCharsets.UTF_8));
  }

  /** Returns the setup commands for the entered server, or generic ones. */
  public NodeSetupScript getAdmission() {
    if (nodeSetupScript == null) {
      nodeSetupScript = admission();
    }
    return nodeSetupScript;
  }

  private NodeSetupScript admission() {
    try {
      return discovery.setupScript(
          form.text("host"),
          port(),
          requireNonNullElse(form.text("user"), USER),
          requireNonNullElse(form.text("database"), DATABASE));
    } catch (InvalidInputException saidBesideItsField) {
      return discovery.setupScript(null, null, USER, DATABASE);
    }
  }

  /** Returns null for an invalid port, which form validation reports. */
  private @Nullable Integer port() {
    String port = form.text("port");
    return port != null && port.matches("\\d{1,9}") ? Integer.valueOf(port) : null;
  }

  /** Returns the inventory's regions and the built-in cloud regions. */
  public List<RegionForm> getPlaces() {
    List<RegionForm> declared = inventory.getRegions();
    Set<String> codes =
        declared.stream().map(region -> String.valueOf(region.code())).collect(Collectors.toSet());
    return Stream.concat(
            declared.stream(),
            CloudRegions.all().stream()
                .filter(place -> !codes.contains(String.valueOf(place.code()))))
        .toList();
  }

  private DiscoveryForm asked(boolean only) {
    DiscoveryForm one = form.read(DiscoveryForm.class, FIELDS);
    return new DiscoveryForm(
        one.name(),
        one.host(),
        one.port(),
        one.database(),
        one.user(),
        one.password(),
        one.passwordReference(),
        one.region(),
        form.pairs("regions"),
        form.pairs("addresses"),
        only);
  }

  public boolean isFound() {
    return found != null;
  }

  public String getName() {
    return found == null ? "" : String.valueOf(found.cluster().name());
  }

  public List<NodeForm> getNodes() {
    return found == null || found.cluster().nodes() == null ? List.of() : found.cluster().nodes();
  }

  /** Returns whether discovery found every known member of the cluster. */
  public boolean isComplete() {
    return found == null || found.complete();
  }

  public List<String> getNotes() {
    return found == null ? List.of() : found.notes();
  }
}
