package org.failoverdashboard.web.oidc;

import com.nimbusds.openid.connect.sdk.claims.IDTokenClaimsSet;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.failoverdashboard.access.api.ExternalUser;
import org.failoverdashboard.access.api.RoleGrant;
import org.failoverdashboard.web.company.ExternalUserRules;
import org.failoverdashboard.web.company.SignInRefusal;
import org.failoverdashboard.web.company.SignInRefusedException;
import org.jspecify.annotations.Nullable;

/** Maps the claims of a verified ID token to a username and roles. */
final class OidcClaimMapper {
  private final OidcSettings settings;

  OidcClaimMapper(OidcSettings settings) {
    this.settings = settings;
  }

  ExternalUser toUser(OidcCodeExchange.VerifiedIdToken verifiedIdToken)
      throws SignInRefusedException {
    try {
      return toUser(verifiedIdToken.claims());
    } catch (SignInRefusedException refused) {
      throw new SignInRefusedException(
          refused.refusal(), refused.detail() + verifiedIdToken.missing(), refused.name());
    }
  }

  private ExternalUser toUser(IDTokenClaimsSet claims) throws SignInRefusedException {
    Map<String, Object> all = claims.toJSONObject();
    String issuer = claims.getIssuer().getValue();
    String subject = claims.getSubject().getValue();
    String name = name(all);
    List<String> groups = texts(found(all, settings.groups()).orElse(null));
    List<RoleGrant> grants = settings.roles().grants(groups);
    if (groups.isEmpty() && leavesOutGroups(all)) {
      throw new SignInRefusedException(
          SignInRefusal.TOO_MANY_GROUPS,
          "The identity provider omitted the groups because there are too many",
          name);
    }
    if (grants.isEmpty()) {
      throw new SignInRefusedException(
          SignInRefusal.NO_ROLE,
          groups.isEmpty()
              ? "The claim " + settings.groups() + " names no group"
              : "None of the " + groups.size() + " groups is mapped to a role",
          name);
    }
    return new ExternalUser(issuer, subject, name, grants);
  }

  /** Returns whether the claims include the name and the groups. */
  boolean hasNameAndGroups(IDTokenClaimsSet claims) {
    Map<String, Object> all = claims.toJSONObject();
    return found(all, settings.name()).isPresent()
        && (found(all, settings.groups()).isPresent() || leavesOutGroups(all));
  }

  /**
   * Entra ID omits the groups of a user with more than 200 and sets a marker (Microsoft identity
   * platform, "Groups overage claim").
   */
  private boolean leavesOutGroups(Map<String, Object> all) {
    return (all.containsKey("hasgroups") && settings.groups().equals("groups"))
        || (all.get("_claim_names") instanceof Map<?, ?> elsewhere
            && elsewhere.containsKey(settings.groups()));
  }

  /**
   * Returns a name such as {@code jane~sso.example.com}. Local usernames cannot contain the tilde.
   */
  private String name(Map<String, Object> all) throws SignInRefusedException {
    Object said = found(all, settings.name()).orElse(null);
    String name = said instanceof String text ? ExternalUserRules.name(text) : "";
    if (name.isEmpty()) {
      throw new SignInRefusedException(
          SignInRefusal.NO_NAME,
          "The claim " + settings.name() + " contains no valid username: " + kind(said));
    }
    return name + "~" + settings.label();
  }

  private static String kind(@Nullable Object said) {
    return said == null
        ? "it is missing"
        : "letters, digits, " + ExternalUserRules.NAME_SIGNS + " are expected";
  }

  /** Finds a claim by its full name or as a nested path: {@code realm_access.roles}. */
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

  /** Reads a string, a list, or the field names of an object (Zitadel's format for roles). */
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
