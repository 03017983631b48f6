package org.failoverdashboard.web.page;

import jakarta.enterprise.context.RequestScoped;
import jakarta.faces.context.ExternalContext;
import jakarta.faces.context.FacesContext;
import jakarta.inject.Inject;
import jakarta.inject.Named;
import java.time.Instant;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.SequencedMap;
import java.util.stream.Stream;
import org.failoverdashboard.access.api.People;
import org.failoverdashboard.access.api.Person;
import org.failoverdashboard.regions.api.inventory.Cluster;
import org.failoverdashboard.regions.api.inventory.Inventory;
import org.failoverdashboard.regions.api.time.Time;
import org.failoverdashboard.web.access.Holders;
import org.jspecify.annotations.Nullable;

/** Who may do what. */
@Named
@RequestScoped
public class AccessPage {
  /** What may be asked for, in words, by the name of the {@link Holders.Deed}. */
  private static final SequencedMap<String, String> DEEDS = new LinkedHashMap<>();

  static {
    DEEDS.put("see", "see it");
    DEEDS.put("act", "switch over, fail over, pause");
    DEEDS.put("change", "change what is watched, and who may what");
    DEEDS.put("audit", "see who did what");
  }

  @Inject private People people;
  @Inject private Words words;
  @Inject private Holders holders;
  @Inject private Inventory inventory;
  @Inject private Time time;

  public List<Person> getPeople() {
    return people.all();
  }

  /** What is asked in "who could do this": the deed; empty for nothing. */
  public String getDeed() {
    return parameter("could");
  }

  public List<String> getDeeds() {
    return List.copyOf(DEEDS.keySet());
  }

  public String told(String deed) {
    return DEEDS.getOrDefault(deed, deed);
  }

  /** On which cluster; empty for the whole installation. */
  public String getWhere() {
    return parameter("on");
  }

  private static String parameter(String name) {
    ExternalContext context = FacesContext.getCurrentInstance().getExternalContext();
    return context.getRequestParameterMap().getOrDefault(name, "");
  }

  public List<String> getClusters() {
    return inventory.clusters().stream().map(Cluster::name).sorted().toList();
  }

  /** Who could do what is asked; nobody where nothing is. */
  public List<Holders.Holder> getHolders() {
    return Stream.of(Holders.Deed.values())
        .filter(deed -> deed.name().toLowerCase(Locale.ROOT).equals(getDeed()))
        .flatMap(deed -> holders.who(deed, getWhere().isEmpty() ? null : getWhere()).stream())
        .toList();
  }

  /** What is wrong with the rights that the configuration gives to groups. */
  public List<String> getMistakes() {
    return holders.groupsWithoutClusters();
  }

  /** Whether, and how, they may sign in. */
  public String state(Person person) {
    if (person.disabled()) {
      return "disabled";
    }
    if (person.configured()) {
      return "in the configuration";
    }
    if (person.provider() != null) {
      return "comes from " + person.provider();
    }
    return person.mustChange() ? given(person.passwordEndsAt()) : "may sign in";
  }

  private String given(@Nullable Instant ends) {
    if (ends == null) {
      return "has to change the password";
    }
    return time.now().isBefore(ends)
        ? "has to change the password by " + words.utc(ends)
        : "the given password has expired: give another one";
  }
}
