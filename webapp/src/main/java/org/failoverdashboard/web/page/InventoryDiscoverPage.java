package org.failoverdashboard.web.page;

import static java.util.Objects.requireNonNullElse;

import jakarta.annotation.PostConstruct;
import jakarta.enterprise.context.RequestScoped;
import jakarta.faces.context.FacesContext;
import jakarta.inject.Inject;
import jakarta.inject.Named;
import java.nio.charset.StandardCharsets;
import java.util.Base64;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.UUID;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.failoverdashboard.regions.api.edits.CloudRegions;
import org.failoverdashboard.regions.api.edits.ClusterForm;
import org.failoverdashboard.regions.api.edits.Discovery;
import org.failoverdashboard.regions.api.edits.DiscoveryForm;
import org.failoverdashboard.regions.api.edits.InventoryEdit;
import org.failoverdashboard.regions.api.edits.NodeForm;
import org.failoverdashboard.regions.api.edits.RegionForm;
import org.failoverdashboard.regions.api.errors.InvalidInputException;
import org.failoverdashboard.regions.api.policy.PolicyForm;
import org.failoverdashboard.regions.api.postgres.Admission;
import org.failoverdashboard.regions.api.secrets.MissingSecretException;
import org.failoverdashboard.regions.api.secrets.Sealer;
import org.jspecify.annotations.Nullable;

/**
 * Leads from a running server to a watched cluster: what the servers need first, what was found
 * from one of them, and the cluster, which nobody fails over yet.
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

  /** The password of the form before, so that it is typed once; only this program opens it. */
  private static final String SEALED = "sealed";

  @Inject private Discovery discovery;
  @Inject private InventoryPage inventory;
  @Inject private Sealer sealer;
  @Inject private Form form;
  private Discovery.@Nullable Discovered found;
  private @Nullable Admission admission;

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
    form.tried(() -> {
      takeSealed();
      found = discovery.discover(asked(only));
      seal();
    });
  }

  /** Watched only: whoever switches automatic failover on is to see first what it would meet. */
  public void create() {
    find(false);
    if (found == null) {
      return;
    }
    if (!found.complete() && !Boolean.TRUE.equals(form.getValues().get(INCOMPLETE))) {
      form.say(INCOMPLETE, "Some were not found, as said above. Mend that, or tick this.");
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

  private void seal() {
    String password = form.text(PASSWORD);
    if (password != null) {
      byte[] sealed = sealer.seal(context(), password);
      form.getValues().put(SEALED, Base64.getEncoder().encodeToString(sealed));
    }
  }

  private void takeSealed() {
    String sealed = form.text(SEALED);
    if (sealed == null || form.text(PASSWORD) != null || form.text("password_reference") != null) {
      return;
    }
    try {
      form.getValues().put(PASSWORD, sealer.open(context(), Base64.getDecoder().decode(sealed)));
    } catch (MissingSecretException | IllegalArgumentException ofAnotherServer) {
      throw new InvalidInputException(PASSWORD, "has to be given again for another server");
    }
  }

  /** It is sent to the servers alone for which it was given. */
  private UUID context() {
    String servers =
        Stream.of("host", "port", "database", "user", "addresses")
            .map(name -> String.valueOf(form.text(name)))
            .collect(Collectors.joining("\n"));
    return UUID.nameUUIDFromBytes(servers.getBytes(StandardCharsets.UTF_8));
  }

  /** For the server that was named, where one was. */
  public Admission getAdmission() {
    if (admission == null) {
      admission = admission();
    }
    return admission;
  }

  private Admission admission() {
    try {
      return discovery.admission(
          form.text("host"),
          port(),
          requireNonNullElse(form.text("user"), USER),
          requireNonNullElse(form.text("database"), DATABASE));
    } catch (InvalidInputException saidBesideItsField) {
      return discovery.admission(null, null, USER, DATABASE);
    }
  }

  /** What is no port is said beside its field. */
  private @Nullable Integer port() {
    String port = form.text("port");
    return port != null && port.matches("\\d{1,9}") ? Integer.valueOf(port) : null;
  }

  /** Those that are declared, and those that need no declaration. */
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
        pairs("regions"),
        pairs("addresses"),
        only);
  }

  /** Lines such as {@code billing-iad = us-east-1}; null when there is none. */
  private @Nullable Map<String, String> pairs(String field) {
    String text = form.text(field);
    if (text == null) {
      return null;
    }
    Map<String, String> pairs = new LinkedHashMap<>();
    for (String line : text.lines().map(String::strip).filter(l -> !l.isEmpty()).toList()) {
      int sign = line.indexOf('=');
      if (sign < 1) {
        throw new InvalidInputException(field, "must have lines such as node = value, was " + line);
      }
      pairs.put(line.substring(0, sign).strip(), line.substring(sign + 1).strip());
    }
    return pairs;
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

  /** Every server that was seen to belong to the cluster was found. */
  public boolean isComplete() {
    return found == null || found.complete();
  }

  public List<String> getNotes() {
    return found == null ? List.of() : found.notes();
  }
}
