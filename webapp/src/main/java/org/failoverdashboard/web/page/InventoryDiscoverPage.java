package org.failoverdashboard.web.page;

import static java.util.Objects.requireNonNullElse;

import jakarta.annotation.PostConstruct;
import jakarta.enterprise.context.RequestScoped;
import jakarta.inject.Inject;
import jakarta.inject.Named;
import java.nio.charset.StandardCharsets;
import java.util.Arrays;
import java.util.Base64;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.UUID;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.failoverdashboard.common.PreviewDigest;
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
import org.failoverdashboard.regions.api.edits.ServerCheck;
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
  private static final String[] FORM_FIELDS = {
    "name", "host", "port", "database", "user", "password", "password_reference", "region"
  };
  private static final String DEFAULT_USER = "failover";
  private static final String DEFAULT_DATABASE = "postgres";
  private static final String PASSWORD_FIELD = "password";

  private static final String INCOMPLETE_FIELD = "incomplete";

  /** Hidden field with the encrypted password, so that the user enters it only once. */
  private static final String ENCRYPTED_PASSWORD_FIELD = "sealed";

  @Inject private ClusterDiscovery discovery;
  @Inject private InventoryPage inventory;
  @Inject private SecretCipher secretCipher;
  @Inject private SubmittedForm form;
  @Inject private FormActions actions;
  private ClusterDiscovery.@Nullable DiscoveredCluster discovered;
  private @Nullable NodeSetupScript nodeSetupScript;

  @PostConstruct
  void init() {
    form.fill(Map.of("user", DEFAULT_USER));
  }

  public void find() {
    runDiscovery(true);
  }

  private void runDiscovery(boolean dryRun) {
    discovered = actions.query(() -> discovery.discover(readDiscoveryForm(dryRun))).orElse(null);
    if (discovered != null) {
      encryptPassword();
      form.getValues().remove(PASSWORD_FIELD);
      form.getValues().put(PreviewDigest.NAME, digest());
    }
  }

  private String digest() {
    return PreviewDigest.of(
        getNodes().stream()
            .map(it ->
                Arrays.asList(getName(), it.name(), it.role(), it.region(), it.host(), it.port()))
            .toList());
  }

  /** Adds the cluster with automatic failover off, so that the user reviews readiness first. */
  public void create() {
    String shown = form.text(PreviewDigest.NAME);
    runDiscovery(false);
    if (discovered == null) {
      return;
    }
    if (shown != null && !shown.equals(digest())) {
      form.addError(
          "",
          "The nodes differ from those that were shown. Nothing was added. Review them, and start monitoring again.");
    } else if (!discovered.complete()
        && !Boolean.TRUE.equals(form.getValues().get(INCOMPLETE_FIELD))) {
      form.addError(
          INCOMPLETE_FIELD,
          "Some nodes were not found. Fix the problems above, or select this option.");
    } else {
      form.getValues().put("automatic_failover", false);
      var cluster = discovered.cluster();
      inventory.save(
          () ->
              new InventoryEdit.CreateCluster(
                  new ClusterForm(
                      cluster.name(),
                      form.read(PolicyForm.class, "automatic_failover", "max_loss_bytes"),
                      null,
                      null,
                      cluster.nodes())),
          ServerCheck.REQUIRED,
          "The cluster was added.",
          "/inventory/clusters/" + cluster.name());
    }
  }

  private void encryptPassword() {
    String password = form.text(PASSWORD_FIELD);
    if (password != null) {
      byte[] ciphertext = secretCipher.encrypt(encryptionContext(), password);
      form.getValues()
          .put(ENCRYPTED_PASSWORD_FIELD, Base64.getEncoder().encodeToString(ciphertext));
    }
  }

  private @Nullable String decryptPassword() {
    String ciphertext = form.text(ENCRYPTED_PASSWORD_FIELD);
    if (ciphertext == null || form.text("password_reference") != null) {
      return null;
    }
    try {
      return secretCipher.decrypt(encryptionContext(), Base64.getDecoder().decode(ciphertext));
    } catch (MissingSecretException | IllegalArgumentException contextMismatch) {
      throw new InvalidInputException(
          PASSWORD_FIELD, "must be entered again because the connection details changed");
    }
  }

  /** Binds the encrypted password to the servers for which it was entered. */
  private UUID encryptionContext() {
    String serverIdentity =
        Stream.of("host", "port", "database", "user", "addresses")
            .map(name -> String.valueOf(form.text(name)))
            .collect(Collectors.joining("\n"));
    return UUID.nameUUIDFromBytes(serverIdentity.getBytes(StandardCharsets.UTF_8));
  }

  /** Returns the setup commands for the entered server, or generic ones. */
  public NodeSetupScript getAdmission() {
    if (nodeSetupScript == null) {
      nodeSetupScript = setupScript();
    }
    return nodeSetupScript;
  }

  private NodeSetupScript setupScript() {
    try {
      return discovery.setupScript(
          form.text("host"),
          parsePort(),
          requireNonNullElse(form.text("user"), DEFAULT_USER),
          requireNonNullElse(form.text("database"), DEFAULT_DATABASE));
    } catch (InvalidInputException alreadyReported) {
      return discovery.setupScript(null, null, DEFAULT_USER, DEFAULT_DATABASE);
    }
  }

  /** Returns null for an invalid port, which form validation reports. */
  private @Nullable Integer parsePort() {
    String portText = form.text("port");
    return portText != null && portText.matches("\\d{1,9}") ? Integer.valueOf(portText) : null;
  }

  /** Returns the inventory's regions and the built-in cloud regions. */
  public List<RegionForm> getPlaces() {
    List<RegionForm> declaredRegions = inventory.getRegions();
    Set<String> codes =
        declaredRegions.stream()
            .map(region -> String.valueOf(region.code()))
            .collect(Collectors.toSet());
    return Stream.concat(
            declaredRegions.stream(),
            CloudRegions.all().stream()
                .filter(suggestedRegion -> !codes.contains(String.valueOf(suggestedRegion.code()))))
        .toList();
  }

  private DiscoveryForm readDiscoveryForm(boolean dryRun) {
    DiscoveryForm submittedForm = form.read(DiscoveryForm.class, FORM_FIELDS);
    return new DiscoveryForm(
        submittedForm.name(),
        submittedForm.host(),
        submittedForm.port(),
        submittedForm.database(),
        submittedForm.user(),
        submittedForm.password() == null ? decryptPassword() : submittedForm.password(),
        submittedForm.passwordReference(),
        submittedForm.region(),
        form.parsePairs("regions"),
        form.parsePairs("addresses"),
        dryRun);
  }

  public boolean isFound() {
    return discovered != null;
  }

  public String getName() {
    return discovered == null ? "" : String.valueOf(discovered.cluster().name());
  }

  public List<NodeForm> getNodes() {
    return discovered == null || discovered.cluster().nodes() == null
        ? List.of()
        : discovered.cluster().nodes();
  }

  /** Returns whether discovery found every known member of the cluster. */
  public boolean isComplete() {
    return discovered == null || discovered.complete();
  }

  public List<String> getNotes() {
    return discovered == null ? List.of() : discovered.notes();
  }
}
