package org.failoverdashboard.web.ldap;

import com.unboundid.ldap.sdk.DN;
import com.unboundid.ldap.sdk.Filter;
import com.unboundid.ldap.sdk.LDAPConnection;
import com.unboundid.ldap.sdk.LDAPException;
import com.unboundid.ldap.sdk.RDN;
import com.unboundid.ldap.sdk.ResultCode;
import com.unboundid.ldap.sdk.SearchRequest;
import com.unboundid.ldap.sdk.SearchResultEntry;
import com.unboundid.ldap.sdk.SearchScope;
import com.unboundid.ldap.sdk.controls.PasswordExpiredControl;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.HexFormat;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.Set;
import java.util.UUID;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import javax.net.ssl.SSLSocketFactory;
import org.failoverdashboard.common.time.Time;
import org.failoverdashboard.web.sso.SignInRefusal;
import org.failoverdashboard.web.sso.SignInRefusedException;
import org.jspecify.annotations.Nullable;

/**
 * Verifies passwords and looks up groups in an LDAP directory (RFC 4511). An unknown name takes the
 * same steps as a wrong password: a search, then a bind to a nonexistent entry.
 */
final class LdapDirectory {
  private static final System.Logger LOG = System.getLogger(LdapDirectory.class.getName());

  /** Active Directory's identifier, which is binary. */
  static final String GUID_ATTRIBUTE = "objectGUID";

  /**
   * Active Directory's transitive group list, returned only for a base search ([MS-ADTS],
   * 3.1.1.4.5). Other directories lack it.
   */
  private static final String TRANSITIVE_GROUPS_ATTRIBUTE = "msds-memberOfTransitive";

  /**
   * Active Directory gives only the id of the primary group. That group is not in {@code memberOf},
   * so it and its parents need separate queries.
   */
  private static final String PRIMARY_GROUP_ATTRIBUTE = "primaryGroupID";

  private static final String SID_ATTRIBUTE = "objectSid";

  /** The case-sensitive name by which POSIX groups list members (RFC 2307). */
  private static final String UID_ATTRIBUTE = "uid";

  /** The id of a POSIX account's primary group. */
  private static final String GID_ATTRIBUTE = "gidNumber";

  /** The maximum depth of nested groups. */
  private static final int MAX_GROUP_DEPTH = 10;

  private static final Set<ResultCode> REJECTION_CODES =
      Set.of(
          ResultCode.INVALID_CREDENTIALS,
          ResultCode.NO_SUCH_OBJECT,
          ResultCode.INAPPROPRIATE_AUTHENTICATION,
          ResultCode.UNWILLING_TO_PERFORM,
          ResultCode.CONSTRAINT_VIOLATION);

  private static final Pattern PASSWORD_EXPIRED_PATTERN = Pattern.compile("\\bdata (532|773)\\b");

  private final LdapSettings settings;
  private final LdapConnector connector;

  /**
   * An authenticated LDAP user.
   *
   * @param subject the user's id in the directory
   * @param former the id that earlier releases used
   * @param groups the DN and first RDN value of each group, normalized by {@link #normalize}
   */
  record LdapUser(String subject, String former, List<String> groups) {
    LdapUser {
      groups = List.copyOf(groups);
    }
  }

  /**
   * @param socketFactory validates the certificate chain; the host name is verified separately
   */
  LdapDirectory(LdapSettings settings, SSLSocketFactory socketFactory, Time time) {
    this.settings = settings;
    this.connector = new LdapConnector(settings, socketFactory, time);
  }

  /**
   * @return empty if the name or password is wrong
   * @throws LDAPException if the directory is unavailable
   * @throws SignInRefusedException if the password has expired or must be changed
   */
  Optional<LdapUser> authenticate(String name, String password)
      throws LDAPException, SignInRefusedException {
    LdapConnector.OpenLdapConnection openLdapConnection = connector.connect();
    try (LDAPConnection connection = openLdapConnection.connection()) {
      bindForSearch(connection);
      @Nullable SearchResultEntry entry =
          password.isEmpty() ? null : findUserEntry(connection, name);
      boolean passwordValid = bindAsUser(connection, entry, name, password);
      if (entry == null || !passwordValid) {
        return Optional.empty();
      }
      bindForSearch(connection);
      return Optional.of(toUser(entry, findGroups(connection, entry.getDN(), name)));
    } catch (LDAPException failure) {
      connector.markFailed(openLdapConnection.server(), openLdapConnection.address());
      throw failure;
    }
  }

  private void bindForSearch(LDAPConnection connection) throws LDAPException {
    if (settings.bindDn().isPresent()) {
      connection.bind(settings.bindDn().get(), settings.bindPassword());
    }
  }

  /** Returns null unless exactly one entry matches. Multiple matches are logged. */
  private @Nullable SearchResultEntry findUserEntry(LDAPConnection connection, String name)
      throws LDAPException {
    Filter filter = Filter.create(settings.filter().replace("{0}", Filter.encodeValue(name)));
    SearchRequest search =
        new SearchRequest(
            settings.users(), SearchScope.SUB, filter, settings.ids().toArray(String[]::new));
    search.setSizeLimit(2);
    try {
      List<SearchResultEntry> entries = connection.search(search).getSearchEntries();
      return entries.size() > 1 ? logAmbiguousMatch() : entries.stream().findFirst().orElse(null);
    } catch (LDAPException failure) {
      if (failure.getResultCode().equals(ResultCode.SIZE_LIMIT_EXCEEDED)) {
        return logAmbiguousMatch();
      }
      throw failure;
    }
  }

  /** This happens at the root of FreeIPA, which lists every user twice for legacy clients. */
  private @Nullable SearchResultEntry logAmbiguousMatch() {
    LOG.log(
        System.Logger.Level.WARNING,
        "FAILOVER_LDAP_FILTER finds several entries for one name below "
            + settings.users()
            + "; set FAILOVER_LDAP_USERS to a narrower base DN");
    return null;
  }

  /**
   * Never sends an empty password, which directories accept as an anonymous bind (RFC 4513, 5.1.2).
   */
  private boolean bindAsUser(
      LDAPConnection connection, @Nullable SearchResultEntry entry, String name, String password)
      throws LDAPException, SignInRefusedException {
    String dn =
        entry == null
            ? new DN(new RDN("cn", "nobody"), new DN(settings.users())).toString()
            : entry.getDN();
    try {
      connection.bind(dn, password.isEmpty() ? "none" : password);
      return true;
    } catch (LDAPException failure) {
      if (isPasswordExpired(failure)) {
        throw new SignInRefusedException(
            SignInRefusal.PASSWORD_OVER,
            "The password in the directory has expired or must be changed",
            settings.localName(name));
      }
      if (REJECTION_CODES.contains(failure.getResultCode())) {
        return false;
      }
      throw failure;
    }
  }

  /**
   * Detects an expired password. Active Directory reports 0x532 (expired) or 0x773 (must be
   * changed) if the password is otherwise correct ([MS-ERREF], 2.2). Other servers use a control
   * (draft-vchu-ldap-pwd-policy).
   */
  private static boolean isPasswordExpired(LDAPException failure) {
    return failure.getResponseControl(PasswordExpiredControl.PASSWORD_EXPIRED_OID) != null
        || PASSWORD_EXPIRED_PATTERN.matcher(String.valueOf(failure.getDiagnosticMessage())).find();
  }

  /** Earlier releases read every id as text, and used the DN if there was none. */
  private LdapUser toUser(SearchResultEntry entry, List<String> groups) {
    @Nullable String idAttribute =
        settings.ids().stream().filter(entry::hasAttribute).findFirst().orElse(null);
    if (idAttribute == null) {
      return new LdapUser(entry.getDN(), entry.getDN(), groups);
    }
    byte[] idBytes = entry.getAttributeValueBytes(idAttribute);
    if (idAttribute.equalsIgnoreCase(GUID_ATTRIBUTE)) {
      return new LdapUser(formatGuid(idBytes), entry.getDN(), groups);
    }
    String idText = new String(idBytes, StandardCharsets.UTF_8);
    if (Arrays.equals(idText.getBytes(StandardCharsets.UTF_8), idBytes)
        && idText.chars().noneMatch(Character::isISOControl)) {
      return new LdapUser(idText, entry.getDN(), groups);
    }
    // PostgreSQL cannot store U+0000 in text, so no stored subject contains it.
    return new LdapUser(
        HexFormat.of().formatHex(idBytes), idText.indexOf(0) < 0 ? idText : entry.getDN(), groups);
  }

  /**
   * As Microsoft writes it: the first three parts have their lowest byte first ([MS-DTYP], 2.3.4).
   */
  private static String formatGuid(byte[] bytes) {
    ByteBuffer buffer = ByteBuffer.wrap(bytes).order(ByteOrder.LITTLE_ENDIAN);
    long highBits =
        ((long) buffer.getInt() << 32)
            | ((buffer.getShort() & 0xFFFFL) << 16)
            | (buffer.getShort() & 0xFFFFL);
    return new UUID(highBits, buffer.order(ByteOrder.BIG_ENDIAN).getLong()).toString();
  }

  /** Returns the user's direct and nested groups. */
  private List<String> findGroups(LDAPConnection connection, String dn, String name)
      throws LDAPException {
    @Nullable SearchResultEntry entry =
        connection.getEntry(
            dn,
            settings.groups(),
            TRANSITIVE_GROUPS_ATTRIBUTE,
            PRIMARY_GROUP_ATTRIBUTE,
            SID_ATTRIBUTE,
            UID_ATTRIBUTE,
            GID_ATTRIBUTE);
    Set<String> groups = new LinkedHashSet<>();
    if (entry != null) {
      groups.addAll(listedGroups(entry));
      @Nullable String primary = findPrimaryGroup(connection, entry).orElse(null);
      if (primary != null) {
        groups.add(primary);
        groups.addAll(
            listedGroups(
                connection.getEntry(primary, settings.groups(), TRANSITIVE_GROUPS_ATTRIBUTE)));
      }
    }
    if (settings.groupsBelow().isPresent()) {
      List<Filter> memberFilters = new ArrayList<>(posixGroupFilters(entry, name));
      memberFilters.addAll(memberFilters(Stream.concat(Stream.of(dn), groups.stream())));
      for (int depth = 0; depth < MAX_GROUP_DEPTH && !memberFilters.isEmpty(); depth++) {
        Set<String> nextGroups =
            searchDns(
                connection, settings.groupsBelow().get(), Filter.createORFilter(memberFilters));
        nextGroups.removeAll(groups);
        groups.addAll(nextGroups);
        memberFilters = memberFilters(nextGroups.stream());
      }
    }
    return groups.stream().flatMap(LdapDirectory::groupNames).distinct().toList();
  }

  /** The groups that an entry names itself. */
  private List<String> listedGroups(@Nullable SearchResultEntry entry) {
    return entry == null
        ? List.of()
        : Stream.of(settings.groups(), TRANSITIVE_GROUPS_ATTRIBUTE)
            .flatMap(attribute -> attributeValues(entry, attribute))
            .toList();
  }

  private static Stream<String> attributeValues(SearchResultEntry entry, String attribute) {
    return Stream.ofNullable(entry.getAttributeValues(attribute)).flatMap(Arrays::stream);
  }

  private static List<Filter> posixGroupFilters(@Nullable SearchResultEntry entry, String name) {
    Stream<String> names =
        entry == null
            ? Stream.of(name)
            : Stream.concat(Stream.of(name), attributeValues(entry, UID_ATTRIBUTE));
    Stream<Filter> primary =
        entry == null
            ? Stream.of()
            : attributeValues(entry, GID_ATTRIBUTE)
                .map(number ->
                    Filter.createANDFilter(
                        Filter.createEqualityFilter("objectClass", "posixGroup"),
                        Filter.createEqualityFilter(GID_ATTRIBUTE, number)));
    return Stream.concat(
            names.distinct().map(uid -> Filter.createEqualityFilter("memberUid", uid)), primary)
        .toList();
  }

  /**
   * OpenLDAP does not index {@code uniqueMember} by default, so the filter adds the indexed object
   * classes that have it (RFC 4519, 3.6; Univention uses {@code posixGroup}).
   */
  private static List<Filter> memberFilters(Stream<String> members) {
    return members
        .flatMap(member ->
            Stream.of(
                Filter.createEqualityFilter("member", member),
                Filter.createANDFilter(
                    Filter.createORFilter(
                        Filter.createEqualityFilter("objectClass", "groupOfUniqueNames"),
                        Filter.createEqualityFilter("objectClass", "posixGroup")),
                    Filter.createEqualityFilter("uniqueMember", member))))
        .toList();
  }

  private static Set<String> searchDns(LDAPConnection connection, String baseDn, Filter filter)
      throws LDAPException {
    return connection
        .search(baseDn, SearchScope.SUB, filter, SearchRequest.NO_ATTRIBUTES)
        .getSearchEntries()
        .stream()
        .map(SearchResultEntry::getDN)
        .collect(Collectors.toCollection(LinkedHashSet::new));
  }

  /** The group's SID is the user's SID with a different last component ([MS-DTYP], 2.4.2.2). */
  private Optional<String> findPrimaryGroup(LDAPConnection connection, SearchResultEntry entry)
      throws LDAPException {
    @Nullable Integer primaryGroupId = entry.getAttributeValueAsInteger(PRIMARY_GROUP_ATTRIBUTE);
    byte @Nullable [] sid = entry.getAttributeValueBytes(SID_ATTRIBUTE);
    if (primaryGroupId == null || sid == null || sid.length < Integer.BYTES) {
      return Optional.empty();
    }
    byte[] groupSid = sid.clone();
    ByteBuffer.wrap(groupSid)
        .order(ByteOrder.LITTLE_ENDIAN)
        .putInt(groupSid.length - Integer.BYTES, primaryGroupId);
    Filter filter = Filter.createEqualityFilter(SID_ATTRIBUTE, groupSid);
    return searchDns(connection, domainDn(), filter).stream().findFirst();
  }

  /** Returns the domain part of the user base DN, such as {@code dc=example,dc=com}. */
  private String domainDn() throws LDAPException {
    DN userBaseDn = new DN(settings.users());
    DN domainDn =
        new DN(
            Arrays.stream(userBaseDn.getRDNs())
                .filter(rdn -> rdn.hasAttribute("dc"))
                .toArray(RDN[]::new));
    return (domainDn.isNullDN() ? userBaseDn : domainDn).toString();
  }

  /** {@code cn=dba,ou=groups}, and {@code dba}. */
  private static Stream<String> groupNames(String group) {
    try {
      @Nullable RDN firstRdn = new DN(group).getRDN();
      return Stream.concat(
              Stream.of(group),
              firstRdn == null ? Stream.of() : Arrays.stream(firstRdn.getAttributeValues()))
          .map(LdapDirectory::normalize);
    } catch (LDAPException invalidDn) {
      return Stream.of(normalize(group));
    }
  }

  /** Normalizes a group name. LDAP names are case-insensitive (RFC 4517, 4.2.11). */
  static String normalize(String group) {
    try {
      return new DN(group).toNormalizedString();
    } catch (LDAPException invalidDn) {
      return group.toLowerCase(Locale.ROOT);
    }
  }
}
