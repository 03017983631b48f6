package org.failoverdashboard.web.ldap;

import com.unboundid.ldap.listener.InMemoryDirectoryServer;
import com.unboundid.ldap.listener.InMemoryDirectoryServerConfig;
import com.unboundid.ldap.listener.InMemoryListenerConfig;
import com.unboundid.ldap.listener.interceptor.InMemoryInterceptedSearchEntry;
import com.unboundid.ldap.listener.interceptor.InMemoryInterceptedSearchRequest;
import com.unboundid.ldap.listener.interceptor.InMemoryInterceptedSimpleBindRequest;
import com.unboundid.ldap.listener.interceptor.InMemoryInterceptedSimpleBindResult;
import com.unboundid.ldap.listener.interceptor.InMemoryOperationInterceptor;
import com.unboundid.ldap.sdk.BindResult;
import com.unboundid.ldap.sdk.Control;
import com.unboundid.ldap.sdk.Entry;
import com.unboundid.ldap.sdk.LDAPException;
import com.unboundid.ldap.sdk.LDAPResult;
import com.unboundid.ldap.sdk.OperationType;
import com.unboundid.ldap.sdk.ResultCode;
import com.unboundid.ldap.sdk.SearchScope;
import com.unboundid.ldif.LDIFException;
import com.unboundid.util.ssl.KeyStoreKeyManager;
import com.unboundid.util.ssl.SSLUtil;
import java.net.InetAddress;
import java.security.GeneralSecurityException;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.CopyOnWriteArrayList;
import org.failoverdashboard.access.api.GroupRoleMapping;
import org.failoverdashboard.common.network.HostPort;
import org.failoverdashboard.embedded.CertificateAuthority;
import org.failoverdashboard.embedded.CertificateAuthority.ServerCertificate;
import org.failoverdashboard.embedded.PortAllocator;
import org.failoverdashboard.web.ldap.LdapSettings.LdapTlsMode;

/**
 * An in-process LDAP server with a company's users. It serves {@code ldap://} with StartTLS, and
 * {@code ldaps://} if it has a certificate.
 */
public final class CompanyDirectory implements AutoCloseable {
  public static final String PASSWORD = "directory secret 1";

  /** The base DN used in docs/operations/authentication.md. It starts without users. */
  static final String DOCUMENTED_BASE_DN = "dc=example,dc=com";

  private static final HostPort UNREACHABLE = new HostPort("localhost", 1);
  static final String LOOKUP_DN = "cn=lookup,dc=company";
  static final String LOOKUP_PASSWORD = "lookup password 1";

  private static final String PLAIN_LISTENER = "plain";
  private static final String TLS_LISTENER = "tls";

  private final InMemoryDirectoryServer server;
  private final Habits habits;

  private CompanyDirectory(InMemoryDirectoryServer server, Habits habits) {
    this.server = server;
    this.habits = habits;
  }

  /** Without TLS. */
  public static CompanyDirectory start() {
    try {
      int port = PortAllocator.shared().next();
      return start(InMemoryListenerConfig.createLDAPConfig(PLAIN_LISTENER, loopback(), port, null));
    } catch (LDAPException failure) {
      throw new AssertionError(failure);
    }
  }

  /** Which shows that certificate. */
  static CompanyDirectory start(ServerCertificate certificate) {
    try {
      SSLUtil tls =
          new SSLUtil(
              new KeyStoreKeyManager(
                  certificate.store().toFile(), CertificateAuthority.PASSWORD.toCharArray()),
              null);
      PortAllocator ports = PortAllocator.shared();
      return start(
          InMemoryListenerConfig.createLDAPConfig(
              PLAIN_LISTENER, loopback(), ports.next(), tls.createSSLSocketFactory()),
          InMemoryListenerConfig.createLDAPSConfig(
              TLS_LISTENER, loopback(), ports.next(), tls.createSSLServerSocketFactory(), null));
    } catch (GeneralSecurityException | LDAPException failure) {
      throw new AssertionError(failure);
    }
  }

  private static InetAddress loopback() {
    return InetAddress.getLoopbackAddress();
  }

  private static CompanyDirectory start(InMemoryListenerConfig... listeners) throws LDAPException {
    Habits habits = new Habits();
    try {
      InMemoryDirectoryServerConfig config =
          new InMemoryDirectoryServerConfig("dc=company", DOCUMENTED_BASE_DN);
      config.setSchema(null);
      config.setGenerateOperationalAttributes(false);
      config.addAdditionalBindCredentials(LOOKUP_DN, LOOKUP_PASSWORD);
      config.addAdditionalBindCredentials(
          "cn=Failover Dashboard,ou=Service Accounts," + DOCUMENTED_BASE_DN, LOOKUP_PASSWORD);
      config.setAuthenticationRequiredOperationTypes(OperationType.SEARCH);
      config.setListenerConfigs(listeners);
      config.addInMemoryOperationInterceptor(habits);
      InMemoryDirectoryServer server = new InMemoryDirectoryServer(config);
      populate(server);
      server.startListening();
      return new CompanyDirectory(server, habits);
    } catch (LDIFException failure) {
      throw new AssertionError(failure);
    }
  }

  private static void populate(InMemoryDirectoryServer server) throws LDAPException, LDIFException {
    server.add("dn: dc=company", "objectClass: domain", "dc: company");
    server.add("dn: ou=people,dc=company", "objectClass: organizationalUnit", "ou: people");
    addUser(server, "lena", "4711", "ldap-dba");
    addUser(server, "lars", "4712", "ldap-cleaners");
    addUser(server, "admin", "4713", "ldap-dba");
    addUser(server, "moved", "4714", "ldap-dba");
    addUser(server, "guessed", "4715", "ldap-dba");
    addUser(server, "away", "4716", "ldap-dba");
    addUser(server, "moving", "4717", "ldap-dba");
    addUser(server, "unwanted", "4718", "ldap-dba");
    addUser(server, "twice", "4719", "ldap-dba");
    addUser(server, "namesake", "4720", "ldap-dba");
    addUser(server, "late", "4721", "ldap-dba");
    addUser(server, "pat o'brien", "4722", "ldap-dba");
    server.add("dn: ou=groups,dc=company", "objectClass: organizationalUnit", "ou: groups");
  }

  void add(String... ldif) {
    try {
      server.add(ldif);
    } catch (LDAPException | LDIFException failure) {
      throw new AssertionError(failure);
    }
  }

  private static void addUser(InMemoryDirectoryServer server, String uid, String id, String group)
      throws LDAPException, LDIFException {
    server.add(
        "dn: uid=" + uid + ",ou=people,dc=company",
        "objectClass: inetOrgPerson",
        "uid: " + uid,
        "entryUUID: " + id,
        "memberOf: cn=" + group + ",ou=groups,dc=company",
        "userPassword: " + PASSWORD);
  }

  /** What the server in this JVM does not do by itself. */
  private static final class Habits extends InMemoryOperationInterceptor {
    private final List<String> requests = new CopyOnWriteArrayList<>();
    private final Map<String, LDAPResult> refusals = new ConcurrentHashMap<>();

    @Override
    public void processSimpleBindRequest(InMemoryInterceptedSimpleBindRequest request) {
      requests.add("BIND");
    }

    @Override
    public void processSimpleBindResult(InMemoryInterceptedSimpleBindResult result) {
      LDAPResult refusal = refusals.get(result.getRequest().getBindDN());
      if (refusal != null && result.getResult().getResultCode().equals(ResultCode.SUCCESS)) {
        result.setResult(new BindResult(refusal));
      }
    }

    @Override
    public void processSearchRequest(InMemoryInterceptedSearchRequest request) {
      requests.add("SEARCH");
    }

    /** Active Directory returns nested group memberships only in a base-scope search. */
    @Override
    public void processSearchEntry(InMemoryInterceptedSearchEntry searchEntry) {
      if (!searchEntry.getRequest().getScope().equals(SearchScope.BASE)) {
        Entry entry = searchEntry.getSearchEntry().duplicate();
        entry.removeAttribute("msds-memberOfTransitive");
        searchEntry.setSearchEntry(entry);
      }
    }
  }

  /** What was asked since this was called last. */
  List<String> drainRequests() {
    List<String> requests = List.copyOf(habits.requests);
    habits.requests.clear();
    return requests;
  }

  /** Returns this result for a bind with the entry's correct password. */
  void refuseBind(String dn, ResultCode code, String reason, Control... controls) {
    habits.refusals.put(dn, new LDAPResult(0, code, reason, null, new String[0], controls));
  }

  /** What makes the program know it. */
  public Map<String, String> environment() {
    Map<String, String> environment = new HashMap<>();
    environment.put(
        "FAILOVER_LDAP_URL", "ldap://localhost:" + server.getListenPort(PLAIN_LISTENER));
    environment.put("FAILOVER_LDAP_BIND_DN", LOOKUP_DN);
    environment.put("FAILOVER_LDAP_BIND_PASSWORD", LOOKUP_PASSWORD);
    environment.put("FAILOVER_LDAP_USERS", "ou=people,dc=company");
    environment.put("FAILOVER_LDAP_LABEL", "directory");
    environment.put("FAILOVER_LDAP_ROLES", "ldap-dba=operator");
    return environment;
  }

  /** The settings for this directory over TLS from the beginning, trusting that authority. */
  Map<String, String> environment(CertificateAuthority authority) {
    Map<String, String> environment = environment();
    environment.put("FAILOVER_LDAP_URL", "ldaps://localhost:" + server.getListenPort(TLS_LISTENER));
    environment.put("FAILOVER_LDAP_CA_FILE", authority.file().toString());
    return environment;
  }

  LdapSettings settings() {
    return settings(LdapTlsMode.NONE);
  }

  LdapSettings settings(LdapTlsMode ldapTlsMode) {
    return settings(UNREACHABLE, ldapTlsMode, LOOKUP_PASSWORD);
  }

  /**
   * @param first server, which is asked before this one
   */
  LdapSettings settings(HostPort first, LdapTlsMode ldapTlsMode, String lookupPassword) {
    int port = server.getListenPort(ldapTlsMode == LdapTlsMode.TLS ? TLS_LISTENER : PLAIN_LISTENER);
    return new LdapSettings(
        List.of(first, new HostPort("localhost", port)),
        ldapTlsMode,
        Optional.of(LOOKUP_DN),
        lookupPassword,
        "ou=people,dc=company",
        "(uid={0})",
        List.of("entryUUID", LdapDirectory.GUID_ATTRIBUTE),
        "memberOf",
        Optional.of("ou=groups,dc=company"),
        "directory",
        new GroupRoleMapping(Map.of()),
        Duration.ofHours(1),
        Optional.empty());
  }

  /** Makes this group the user's only group. */
  void moveToGroup(String uid, String group) {
    try {
      server.modify(
          "dn: uid=" + uid + ",ou=people,dc=company",
          "changetype: modify",
          "replace: memberOf",
          "memberOf: cn=" + group + ",ou=groups,dc=company");
    } catch (LDAPException | LDIFException failure) {
      throw new AssertionError(failure);
    }
  }

  /** Refuses connections until {@link #resumeListening}. */
  void stopListening() {
    server.shutDown(true);
  }

  void resumeListening() {
    try {
      server.startListening();
    } catch (LDAPException failure) {
      throw new AssertionError(failure);
    }
  }

  @Override
  public void close() {
    server.shutDown(true);
  }
}
