package org.failoverdashboard.web.ldap;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.unboundid.ldap.sdk.LDAPException;
import com.unboundid.ldap.sdk.ResultCode;
import com.unboundid.ldap.sdk.controls.PasswordExpiredControl;
import java.io.IOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.net.SocketTimeoutException;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.Callable;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.TimeUnit;
import javax.net.ssl.SSLSocketFactory;
import org.failoverdashboard.access.api.Role;
import org.failoverdashboard.access.api.RoleGrant;
import org.failoverdashboard.common.network.HostPort;
import org.failoverdashboard.common.time.SystemTime;
import org.failoverdashboard.web.ldap.LdapSettings.LdapTlsMode;
import org.failoverdashboard.web.sso.SignInRefusedException;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Against a real LDAP server in this JVM. */
final class LdapDirectoryTest {
  /** Not asked where nothing is encrypted. */
  private static final SSLSocketFactory DEFAULT_SOCKET_FACTORY =
      (SSLSocketFactory) SSLSocketFactory.getDefault();

  private static final HostPort UNREACHABLE = new HostPort("localhost", 1);

  private final CompanyDirectory company = CompanyDirectory.start();
  private final LdapDirectory directory = directory(company.settings());

  @AfterEach
  void stop() {
    company.close();
  }

  @Test
  void correctPasswordReturnsUserWithGroups() throws Exception {
    var ldapUser = directory.authenticate("lena", CompanyDirectory.PASSWORD).orElseThrow();

    assertThat(ldapUser.subject()).isEqualTo("4711");
    assertThat(ldapUser.groups()).contains("cn=ldap-dba,ou=groups,dc=company", "ldap-dba");
  }

  /** Uses the user's Active Directory identifier and that of the Domain Users group, 513. */
  @Test
  void activeDirectorysIdentifierAndPrimaryGroupAreRead() throws Exception {
    company.add(
        "dn: cn=Ann,ou=people,dc=company",
        "objectClass: user",
        "uid: ann",
        "objectGUID:: MyIRAFVEd2aImaq7zN3u/w==",
        "objectSid:: AQIAAAAAAAUVAAAAUQQAAA==",
        "primaryGroupID: 513",
        "msds-memberOfTransitive: CN=All DBAs,OU=Groups,DC=company",
        "userPassword: " + CompanyDirectory.PASSWORD);
    company.add(
        "dn: cn=Domain Users,dc=company",
        "objectClass: group",
        "cn: Domain Users",
        "memberOf: CN=DB-Viewers,OU=Groups,DC=company",
        "msds-memberOfTransitive: CN=DB-Viewers,OU=Groups,DC=company",
        "msds-memberOfTransitive: CN=Everybody,OU=Groups,DC=company",
        "objectSid:: AQIAAAAAAAUVAAAAAQIAAA==");

    var ldapUser = directory.authenticate("ann", CompanyDirectory.PASSWORD).orElseThrow();

    assertThat(ldapUser.subject()).isEqualTo("00112233-4455-6677-8899-aabbccddeeff");
    assertThat(ldapUser.groups())
        .contains("domain users", "all dbas", "cn=all dbas,ou=groups,dc=company")
        .contains("db-viewers", "everybody");
  }

  @Test
  void documentedActiveDirectorySettingsGrantExpectedRoles() throws Exception {
    String root = CompanyDirectory.DOCUMENTED_BASE_DN;
    company.add("dn: " + root, "objectClass: domain", "dc: example");
    company.add(
        "dn: cn=Ann," + root,
        "objectClass: user",
        "sAMAccountName: Ann",
        "objectGUID:: MyIRAFVEd2aImaq7zN3u/w==",
        "memberOf: CN=DBAs,OU=Groups,DC=example,DC=com",
        "userPassword: " + CompanyDirectory.PASSWORD);
    Map<String, String> documented = OpenLdap.documentedSettings("**Active Directory**");
    documented.put("FAILOVER_LDAP_URL", company.environment().get("FAILOVER_LDAP_URL"));
    assertThat(documented.remove("FAILOVER_LDAP_BIND_PASSWORD_FILE")).isNotNull();
    documented.put("FAILOVER_LDAP_BIND_PASSWORD", CompanyDirectory.LOOKUP_PASSWORD);

    var read = LdapSettingsReader.read(name -> Optional.ofNullable(documented.get(name)));

    assertThat(read.wrong()).isEmpty();
    LdapSettings settings = read.settings().orElseThrow();
    var ldapUser = directory(settings).authenticate("ann", CompanyDirectory.PASSWORD).orElseThrow();
    assertThat(ldapUser.subject()).isEqualTo("00112233-4455-6677-8899-aabbccddeeff");
    assertThat(settings.roles().grants(ldapUser.groups()))
        .containsExactly(RoleGrant.everywhere(Role.ADMIN));
  }

  /** The identifier of Active Directory's accounts, and that of eDirectory. */
  @ParameterizedTest
  @CsvSource({
    "objectSid, AQIAAAAAAAUVAAAAUQQAAA==, 01020000000000051500000051040000",
    "GUID, 5fDBqkHbSk+hsuXwwapB2w==, e5f0c1aa41db4a4fa1b2e5f0c1aa41db",
  })
  void readsBinaryUserIdentifiers(String attribute, String value, String expected)
      throws Exception {
    company.add(
        "dn: cn=Ann,ou=people,dc=company",
        "objectClass: user",
        "uid: ann",
        attribute + ":: " + value,
        "userPassword: " + CompanyDirectory.PASSWORD);
    Map<String, String> environment = company.environment();
    environment.put("FAILOVER_LDAP_ID_ATTRIBUTE", attribute);
    LdapSettings settings =
        LdapSettingsReader.read(name -> Optional.ofNullable(environment.get(name)))
            .settings()
            .orElseThrow();

    assertThat(directory(settings).authenticate("ann", CompanyDirectory.PASSWORD))
        .hasValueSatisfying(ldapUser -> assertThat(ldapUser.subject()).isEqualTo(expected));
  }

  /** This is needed if user entries list no groups, or if groups are nested. */
  @Test
  void findsGroupsByTheirMemberAttribute() throws Exception {
    addGroup("posix", "memberUid: lena");
    addGroup("direct", "member: uid=lena,ou=people,dc=company");
    addGroup(
        "second",
        "objectClass: groupOfUniqueNames",
        "uniqueMember: cn=direct,ou=groups,dc=company");
    addGroup("third", "member: cn=second,ou=groups,dc=company");
    addGroup("circle", "member: cn=third,ou=groups,dc=company", "member: cn=circle,ou=groups");
    addGroup("others", "member: uid=lars,ou=people,dc=company");

    assertThat(directory.authenticate("lena", CompanyDirectory.PASSWORD).orElseThrow().groups())
        .contains("ldap-dba", "posix", "direct", "second", "third", "circle")
        .doesNotContain("others");
  }

  /** POSIX member names are case-sensitive, and the primary group is identified by its number. */
  @Test
  void groupsOfPosixAccountsAreFound() throws Exception {
    company.add(
        "dn: uid=Eva,ou=people,dc=company",
        "objectClass: posixAccount",
        "uid: Eva",
        "gidNumber: 4000",
        "userPassword: " + CompanyDirectory.PASSWORD);
    addGroup("named", "memberUid: Eva");
    addGroup("primary", "objectClass: posixGroup", "gidNumber: 4000");
    addGroup("another", "objectClass: posixGroup", "gidNumber: 4001");

    assertThat(directory.authenticate("eva", CompanyDirectory.PASSWORD).orElseThrow().groups())
        .contains("named", "primary")
        .doesNotContain("another");
  }

  private void addGroup(String name, String... members) {
    List<String> ldif =
        new ArrayList<>(List.of("dn: cn=" + name + ",ou=groups,dc=company", "objectClass: group"));
    ldif.add("cn: " + name);
    ldif.addAll(List.of(members));
    company.add(ldif.toArray(String[]::new));
  }

  @ParameterizedTest
  @ValueSource(strings = {"nobody", "*", "lena)(uid=*", "le*", "\\2a", "nobody)(|(uid=lena)"})
  void rejectsUnknownUserName(String name) throws Exception {
    assertThat(directory.authenticate(name, CompanyDirectory.PASSWORD)).isEmpty();
  }

  @ParameterizedTest
  @ValueSource(strings = {"", "wrong", " "})
  void rejectsWrongPassword(String password) throws Exception {
    assertThat(directory.authenticate("lena", password)).isEmpty();
  }

  /** Locked, without a password, or disabled: each directory has its own word for "no". */
  @ParameterizedTest
  @ValueSource(ints = {19, 32, 48, 49, 53})
  void rejectsUserWhoseBindIsRefused(int code) throws Exception {
    company.refuseBind("uid=lena,ou=people,dc=company", ResultCode.valueOf(code), "no");

    assertThat(directory.authenticate("lena", CompanyDirectory.PASSWORD)).isEmpty();
  }

  @Test
  void rejectsUserNameMatchingSeveralEntries() throws Exception {
    for (int twin = 1; twin <= 3; twin++) {
      company.add(
          "dn: cn=" + twin + ",ou=people,dc=company",
          "objectClass: user",
          "uid: twin",
          "userPassword: " + CompanyDirectory.PASSWORD);

      assertThat(directory.authenticate("twin", CompanyDirectory.PASSWORD).isPresent())
          .isEqualTo(twin == 1);
    }
  }

  /** Users may have less read access than the lookup account. */
  @Test
  void groupsAreSearchedAsTheLookupUser() throws Exception {
    company.drainRequests();
    directory.authenticate("lena", CompanyDirectory.PASSWORD);

    assertThat(company.drainRequests()).startsWith("BIND", "SEARCH", "BIND", "BIND", "SEARCH");
  }

  @Test
  void expiredPasswordRefusesSignInWithSpecificReason() {
    company.refuseBind(
        "uid=lena,ou=people,dc=company",
        ResultCode.INVALID_CREDENTIALS,
        "password expired!",
        new PasswordExpiredControl());

    assertThatThrownBy(() -> directory.authenticate("lena", CompanyDirectory.PASSWORD))
        .isInstanceOf(SignInRefusedException.class);
  }

  @Test
  void unknownNameSendsSameRequestsAsWrongPassword() throws Exception {
    company.drainRequests();
    directory.authenticate("lena", "wrong");
    List<String> wrongPasswordRequests = company.drainRequests();
    directory.authenticate("nobody", "wrong");

    assertThat(company.drainRequests())
        .isEqualTo(wrongPasswordRequests)
        .containsExactly("BIND", "SEARCH", "BIND");
  }

  @Test
  void outageReportsTheErrorOfEachServer() {
    String second = company.settings().servers().getLast().toString();
    company.close();

    assertThatThrownBy(() -> directory.authenticate("lena", CompanyDirectory.PASSWORD))
        .isInstanceOf(LDAPException.class)
        .hasMessageContainingAll("localhost:1: ", "; " + second + ": ", "refused");
  }

  @Test
  void unresponsiveServerDelaysSignInsOnlyOnce() throws Exception {
    List<Socket> backlog = new ArrayList<>();
    try (ServerSocket silentServer = new ServerSocket(0, 1, InetAddress.getLoopbackAddress());
        ExecutorService executor = Executors.newFixedThreadPool(4)) {
      fillBacklog(silentServer, backlog);
      LdapDirectory ldap =
          directoryWithFirstServer(new HostPort("127.0.0.1", silentServer.getLocalPort()));
      Callable<Optional<LdapDirectory.LdapUser>> signIn =
          () -> ldap.authenticate("lena", CompanyDirectory.PASSWORD);

      for (var result :
          executor.invokeAll(Collections.nCopies(4, signIn), 5_900, TimeUnit.MILLISECONDS)) {
        assertThat(result.get()).isPresent();
      }
      for (var result : executor.invokeAll(List.of(signIn), 2_900, TimeUnit.MILLISECONDS)) {
        assertThat(result.get()).isPresent();
      }
    } finally {
      for (Socket socket : backlog) {
        socket.close();
      }
    }
  }

  /** Until the next one is not even refused. */
  private static void fillBacklog(ServerSocket silentServer, List<Socket> backlog)
      throws IOException {
    for (int i = 0; i < 10; i++) {
      Socket next = new Socket();
      backlog.add(next);
      try {
        next.connect(silentServer.getLocalSocketAddress(), 200);
      } catch (SocketTimeoutException backlogFull) {
        return;
      }
    }
    throw new AssertionError("Ten connections were taken");
  }

  /** The server accepts connections but cannot look up users. */
  @Test
  void failedServerIsTriedLastInLaterSignIns() throws Exception {
    try (CompanyDirectory failingServer = CompanyDirectory.start()) {
      failingServer.refuseBind(CompanyDirectory.LOOKUP_DN, ResultCode.UNAVAILABLE, "starting");
      LdapDirectory ldap = directoryWithFirstServer(failingServer.settings().servers().getLast());

      assertThatThrownBy(() -> ldap.authenticate("lena", CompanyDirectory.PASSWORD))
          .isInstanceOf(LDAPException.class);
      assertThat(ldap.authenticate("lena", CompanyDirectory.PASSWORD)).isPresent();
    }
  }

  private LdapDirectory directoryWithFirstServer(HostPort first) {
    return directory(company.settings(first, LdapTlsMode.NONE, CompanyDirectory.LOOKUP_PASSWORD));
  }

  private static LdapDirectory directory(LdapSettings settings) {
    return new LdapDirectory(settings, DEFAULT_SOCKET_FACTORY, new SystemTime());
  }

  @Test
  void lookupUserMustAuthenticate() {
    LdapDirectory misconfigured =
        directory(company.settings(UNREACHABLE, LdapTlsMode.NONE, "not the password"));

    assertThatThrownBy(() -> misconfigured.authenticate("lena", CompanyDirectory.PASSWORD))
        .isInstanceOf(LDAPException.class);
    assertThat(Optional.of(company.settings()).toString()).doesNotContain("lookup password");
  }
}
