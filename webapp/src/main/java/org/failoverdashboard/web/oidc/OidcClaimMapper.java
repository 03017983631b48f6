package org.failoverdashboard.web.oidc;

import com.nimbusds.openid.connect.sdk.claims.IDTokenClaimsSet;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.failoverdashboard.access.api.ExternalUser;
import org.failoverdashboard.access.api.RoleGrant;
import org.failoverdashboard.web.sso.ExternalUserRules;
import org.failoverdashboard.web.sso.SignInRefusal;
import org.failoverdashboard.web.sso.SignInRefusedException;
import org.jspecify.annotations.Nullable;

/** Maps the claims of a verified ID token to a username and roles. */
record OidcClaimMapper(OidcSettings settings) {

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
    Map<String, Object> claimMap = claims.toJSONObject();
    String issuer = claims.getIssuer().getValue();
    String subject = claims.getSubject().getValue();
    String username = username(claimMap);
    List<String> groups = toStrings(findClaim(claimMap, settings.groups()).orElse(null));
    List<RoleGrant> grants = settings.roles().grants(groups);
    if (groups.isEmpty() && hasGroupsOverage(claimMap)) {
      throw new SignInRefusedException(
          SignInRefusal.TOO_MANY_GROUPS,
          "The identity provider omitted the groups because there are too many",
          username);
    }
    if (grants.isEmpty()) {
      throw new SignInRefusedException(
          SignInRefusal.NO_ROLE,
          groups.isEmpty()
              ? "The claim " + settings.groups() + " names no group"
              : "None of the " + groups.size() + " groups is mapped to a role",
          username);
    }
    return new ExternalUser(issuer, subject, username, grants);
  }

  /** Returns whether the claims include the name and the groups. */
  boolean hasNameAndGroups(IDTokenClaimsSet claims) {
    Map<String, Object> claimMap = claims.toJSONObject();
    return findClaim(claimMap, settings.name()).isPresent()
        && (findClaim(claimMap, settings.groups()).isPresent() || hasGroupsOverage(claimMap));
  }

  /**
   * Entra ID omits the groups of a user with more than 200 and sets a marker (Microsoft identity
   * platform, "Groups overage claim").
   */
  private boolean hasGroupsOverage(Map<String, Object> claimMap) {
    return (claimMap.containsKey("hasgroups") && settings.groups().equals("groups"))
        || (claimMap.get("_claim_names") instanceof Map<?, ?> claimNames
            && claimNames.containsKey(settings.groups()));
  }

  /**
   * Returns a name such as {@code jane~sso.example.com}. Local usernames cannot contain the tilde.
   */
  private String username(Map<String, Object> claimMap) throws SignInRefusedException {
    Object claimValue = findClaim(claimMap, settings.name()).orElse(null);
    String username = claimValue instanceof String text ? ExternalUserRules.name(text) : "";
    if (username.isEmpty()) {
      throw new SignInRefusedException(
          SignInRefusal.NO_NAME,
          "The claim "
              + settings.name()
              + " contains no valid username: "
              + describeInvalidName(claimValue));
    }
    return username + "~" + settings.label();
  }

  private static String describeInvalidName(@Nullable Object claimValue) {
    return claimValue == null
        ? "it is missing"
        : "letters, digits, " + ExternalUserRules.ALLOWED_NAME_SYMBOLS + " are expected";
  }

  /** Finds a claim by its full name or as a nested path: {@code realm_access.roles}. */
  private static Optional<Object> findClaim(Map<?, ?> claimMap, String claim) {
    Object exactValue = claimMap.get(claim);
    int dotIndex = claim.indexOf('.');
    if (exactValue != null || dotIndex < 0) {
      return Optional.ofNullable(exactValue);
    }
    return claimMap.get(claim.substring(0, dotIndex)) instanceof Map<?, ?> nestedClaims
        ? findClaim(nestedClaims, claim.substring(dotIndex + 1))
        : Optional.empty();
  }

  /** Reads a string, a list, or the field names of an object (Zitadel's format for roles). */
  private static List<String> toStrings(@Nullable Object value) {
    return switch (value) {
      case null -> List.of();
      case String text -> List.of(text);
      case Map<?, ?> fields -> toStrings(fields.keySet());
      case Collection<?> values ->
          values.stream().filter(String.class::isInstance).map(String.class::cast).toList();
      default -> List.of();
    };
  }
}
