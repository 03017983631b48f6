package org.failoverdashboard.web.access;

import jakarta.annotation.Priority;
import jakarta.enterprise.context.ApplicationScoped;
import jakarta.enterprise.event.Observes;
import jakarta.inject.Inject;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.eclipse.microprofile.config.Config;
import org.failoverdashboard.access.api.ApiKey;
import org.failoverdashboard.access.api.ApiKeys;
import org.failoverdashboard.access.api.Grant;
import org.failoverdashboard.access.api.Identity;
import org.failoverdashboard.access.api.People;
import org.failoverdashboard.access.api.Person;
import org.failoverdashboard.access.api.Role;
import org.failoverdashboard.access.api.RoleMap;
import org.failoverdashboard.access.api.RoleMap.BadRoleMapException;
import org.failoverdashboard.failover.api.Authority;
import org.failoverdashboard.regions.api.ControlDatabase.ControlDatabaseReady;
import org.failoverdashboard.regions.api.events.Actor;
import org.failoverdashboard.regions.api.inventory.Cluster;
import org.failoverdashboard.regions.api.inventory.Inventory;
import org.failoverdashboard.regions.api.text.Typos;
import org.failoverdashboard.regions.api.time.Time;
import org.jspecify.annotations.Nullable;

/** Finds the users, API keys and identity provider groups that hold a permission. */
@ApplicationScoped
public class Holders implements Authority {
  /** The response header that warns of grants on unknown clusters, which may be added later. */
  static final String WARNING = "Failover-Warning";

  private static final System.Logger LOG = System.getLogger(Holders.class.getName());
  private static final int AFTER_THE_INVENTORY = 10_000;

  /** The settings that map OIDC and LDAP groups to roles. */
  private static final List<String> MAPPINGS =
      List.of("FAILOVER_OIDC_ROLES", "FAILOVER_LDAP_ROLES");

  private static final int MOST_NAMED = 3;

  /** The maximum edit distance for suggesting a cluster name. */
  private static final int FEW = 3;

  /** Roles from least to most powerful. */
  private static final List<Role> BY_POWER =
      List.of(Role.VIEWER, Role.AUDITOR, Role.OPERATOR, Role.ADMIN);

  @Inject private People people;
  @Inject private ApiKeys keys;
  @Inject private Inventory inventory;
  @Inject private Config config;
  @Inject private Time time;

  /**
   * A user, key or group with its grants.
   *
   * @param kind {@code person}, {@code key} or {@code group}
   */
  public record Holder(String kind, String name, List<String> grants) {
    boolean holdsAny(Set<Role> roles, @Nullable String cluster) {
      List<Grant> held = grants.stream().flatMap(each -> Grant.parse(each).stream()).toList();
      return Identity.person(name, held, false, 0).holdsAny(roles, cluster);
    }
  }

  /** A category of permissions. */
  public enum Deed {
    SEE,
    ACT,
    CHANGE,
    AUDIT;

    private Set<Role> roles() {
      return switch (this) {
        case SEE -> Operations.SEE;
        case ACT -> Operations.ACT;
        case CHANGE -> Set.of(Role.ADMIN);
        case AUDIT -> Operations.AUDIT;
      };
    }
  }

  /**
   * @param cluster null for the whole installation
   */
  public List<Holder> who(Deed deed, @Nullable String cluster) {
    return Stream.concat(named(people.all(), keys.all()), groups())
        .filter(holder -> holder.holdsAny(deed.roles(), cluster))
        .toList();
  }

  private static Stream<Holder> named(List<Person> people, List<ApiKey> keys) {
    return Stream.concat(
        people.stream()
            .filter(person -> !person.disabled())
            .map(person -> new Holder("person", person.name(), person.grants())),
        keys.stream().map(key -> new Holder("key", key.name(), key.grants())));
  }

  /** Answered from memory. */
  @Override
  public boolean maySwitchOver(Actor who, String cluster) {
    return mayAct(who, cluster, people.all(), keys.all(), time.now());
  }

  /** Returns false for deleted or disabled users and for expired keys. */
  static boolean mayAct(
      Actor who, String cluster, List<Person> people, List<ApiKey> keys, Instant now) {
    return named(people, keys.stream().filter(key -> now.isBefore(key.expiresAt())).toList())
        .filter(holder -> holder.kind().equals(who.kind()) && holder.name().equals(who.name()))
        .anyMatch(holder -> holder.holdsAny(Operations.ACT, cluster));
  }

  private Stream<Holder> groups() {
    return MAPPINGS.stream().flatMap(this::groupsOf);
  }

  private Stream<Holder> groupsOf(String variable) {
    return config.getOptionalValue(variable, String.class).stream().flatMap(Holders::groups);
  }

  void told(@Observes @Priority(AFTER_THE_INVENTORY) ControlDatabaseReady ready) {
    groupsWithoutClusters().forEach(each -> LOG.log(System.Logger.Level.WARNING, each));
  }

  /** Returns a warning for each group with a grant on an unknown, possibly misspelled cluster. */
  public List<String> groupsWithoutClusters() {
    return MAPPINGS.stream()
        .flatMap(variable ->
            groupsOf(variable)
                .filter(group -> !unknown(group.grants()).isEmpty())
                .map(group ->
                    "%s, group %s: %s".formatted(variable, group.name(), unknown(group.grants()))))
        .toList();
  }

  private static Stream<Holder> groups(String written) {
    try {
      return RoleMap.parse(written).byGroup().entrySet().stream()
          .map(group ->
              new Holder(
                  "group", group.getKey(), group.getValue().stream().map(Grant::format).toList()))
          .sorted(Comparator.comparing(Holder::name));
    } catch (BadRoleMapException toldAtTheStart) {
      return Stream.of();
    }
  }

  /** Returns a sentence that says which role to request, and from whom. */
  String advice(Optional<AccessRule> operation, @Nullable String cluster) {
    String role =
        BY_POWER.stream()
            .filter(each -> operation.filter(row -> row.may().contains(each)).isPresent())
            .findFirst()
            .map(each -> "for the role " + new Grant(each, ofCluster(operation, cluster)).format())
            .orElse("");
    return "Ask %s %s".formatted(whom(), role).strip() + ".";
  }

  /**
   * Names a few administrators. The configured administrator is a shared account and comes last.
   */
  public String whom() {
    List<String> admins =
        people.all().stream()
            .filter(person -> !person.disabled())
            .filter(person ->
                new Holder("person", person.name(), person.grants())
                    .holdsAny(Set.of(Role.ADMIN), null))
            .sorted(Comparator.comparing(Person::configured))
            .map(Person::name)
            .limit(MOST_NAMED)
            .toList();
    return admins.isEmpty() ? "an administrator" : String.join(" or ", admins);
  }

  /**
   * Lists the groups that have a role: {@code dba (admin), on-call (operator)}.
   *
   * @param variable the setting that holds the mapping
   */
  public String groupsWithRights(String variable) {
    return groupsOf(variable)
        .map(group -> group.name() + " (" + String.join(", ", group.grants()) + ")")
        .collect(Collectors.joining(", "));
  }

  private static @Nullable String ofCluster(
      Optional<AccessRule> operation, @Nullable String cluster) {
    return operation.filter(row -> row.reach() == AccessRule.Reach.CLUSTER).isPresent()
        ? cluster
        : null;
  }

  /** Returns a warning about grants on unknown clusters, or an empty string. */
  public String unknown(@Nullable List<@Nullable String> grants) {
    List<String> sentences = new ArrayList<>();
    for (String text : grants == null ? List.<String>of() : grants) {
      Optional.ofNullable(text)
          .flatMap(Grant::parse)
          .map(Grant::cluster)
          .filter(name -> inventory.cluster(name).isEmpty())
          .ifPresent(name -> sentences.add(unknown(name)));
    }
    return sentences.stream().distinct().collect(Collectors.joining(" "));
  }

  /** Returns the result of {@link #unknown} as a header value, or null if it is empty. */
  @Nullable String warning(@Nullable List<@Nullable String> grants) {
    String sentences = unknown(grants);
    return sentences.isEmpty() ? null : sentences;
  }

  private String unknown(String name) {
    String meant =
        Typos.nearest(name, inventory.clusters().stream().map(Cluster::name))
            .filter(known -> Typos.distance(name, known) <= FEW)
            .map(known -> " Did you mean " + known + "?")
            .orElse("");
    return "There is no cluster called " + name + "." + meant;
  }
}
