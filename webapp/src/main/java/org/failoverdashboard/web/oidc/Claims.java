package org.failoverdashboard.web.oidc;

import com.nimbusds.openid.connect.sdk.claims.IDTokenClaimsSet;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.failoverdashboard.access.api.ExternalPerson;
import org.failoverdashboard.access.api.Grant;
import org.failoverdashboard.web.company.CompanyPeople;
import org.failoverdashboard.web.company.RefusedException;
import org.failoverdashboard.web.company.SignInRefusal;
import org.jspecify.annotations.Nullable;

/** Reads from a token whose signature was checked who somebody is and what they may do. Pure. */
final class Claims {
  private final OidcSettings settings;

  Claims(OidcSettings settings) {
    this.settings = settings;
  }

  ExternalPerson vouched(CodeExchange.Proved proved) throws RefusedException {
    try {
      return vouched(proved.claims());
    } catch (RefusedException refused) {
      throw new RefusedException(
          refused.refusal(), refused.detail() + proved.missing(), refused.name());
    }
  }

  private ExternalPerson vouched(IDTokenClaimsSet claims) throws RefusedException {
    Map<String, Object> all = claims.toJSONObject();
    String issuer = claims.getIssuer().getValue();
    String subject = claims.getSubject().getValue();
    String name = name(all);
    List<String> groups = texts(found(all, settings.groups()).orElse(null));
    List<Grant> grants = settings.roles().grants(groups);
    if (groups.isEmpty() && leavesOutGroups(all)) {
      throw new RefusedException(
          SignInRefusal.TOO_MANY_GROUPS,
          "The provider says there are more groups than it tells",
          name);
    }
    if (grants.isEmpty()) {
      throw new RefusedException(
          SignInRefusal.NO_ROLE,
          groups.isEmpty()
              ? "The claim " + settings.groups() + " names no group"
              : "None of the " + groups.size() + " groups has a right here",
          name);
    }
    return new ExternalPerson(issuer, subject, name, grants);
  }

  /** Whether the provider says there what people are called, and which groups they are in. */
  boolean areIn(IDTokenClaimsSet claims) {
    Map<String, Object> all = claims.toJSONObject();
    return found(all, settings.name()).isPresent()
        && (found(all, settings.groups()).isPresent() || leavesOutGroups(all));
  }

  /**
   * Of somebody in more than 200 groups Entra ID tells none, and marks it (Microsoft identity
   * platform, "Groups overage claim").
   */
  private boolean leavesOutGroups(Map<String, Object> all) {
    return (all.containsKey("hasgroups") && settings.groups().equals("groups"))
        || (all.get("_claim_names") instanceof Map<?, ?> elsewhere
            && elsewhere.containsKey(settings.groups()));
  }

  /** {@code jane~sso.example.com}: with a sign that no name of somebody with a password has. */
  private String name(Map<String, Object> all) throws RefusedException {
    Object said = found(all, settings.name()).orElse(null);
    String name = said instanceof String text ? CompanyPeople.name(text) : "";
    if (name.isEmpty()) {
      throw new RefusedException(
          SignInRefusal.NO_NAME, "The claim " + settings.name() + " holds no name: " + kind(said));
    }
    return name + "~" + settings.label();
  }

  private static String kind(@Nullable Object said) {
    return said == null
        ? "it is missing"
        : "letters, digits, " + CompanyPeople.NAME_SIGNS + " are expected";
  }

  /** By its whole name, or step by step: {@code realm_access.roles}. */
  private static Optional<Object> found(Map<?, ?> all, String claim) {
    Object whole = all.get(claim);
    int dot = claim.indexOf('.');
    if (whole != null || dot < 0) {
      return Optional.ofNullable(whole);
    }
    return all.get(claim.substring(0, dot)) instanceof Map<?, ?> inside
        ? found(inside, claim.substring(dot + 1))
        : Optional.empty();
  }

  /** One, several, or the names of an object's fields, as Zitadel tells roles. */
  private static List<String> texts(@Nullable Object value) {
    return switch (value) {
      case null -> List.of();
      case String one -> List.of(one);
      case Map<?, ?> fields -> texts(fields.keySet());
      case Collection<?> many ->
          many.stream().filter(String.class::isInstance).map(String.class::cast).toList();
      default -> List.of();
    };
  }
}
