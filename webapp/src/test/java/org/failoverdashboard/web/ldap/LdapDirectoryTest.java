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
import org.failoverdashboard.web.company.SignInRefusedException;
import org.failoverdashboard.web.ldap.LdapSettings.LdapTlsMode;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Against a real LDAP server in this JVM. */
final class LdapDirectoryTest {
  /** Not asked where nothing is encrypted. */
  private static final SSLSocketFactory NOBODY = (SSLSocketFactory) SSLSocketFactory.getDefault();

  private static final HostPort AWAY = new HostPort("localhost", 1);

  private final CompanyDirectory company = CompanyDirectory.start();
  private final LdapDirectory directory = directory(company.settings());

  @AfterEach
  void stop() {
    company.close();
  }

  @Test
  void whoShowsTheRightPasswordIsFoundWithGroups() throws Exception {
    var ldapUser = directory.byPassword("lena", CompanyDirectory.PASSWORD).orElseThrow();

    assertThat(ldapUser.subject()).isEqualTo("4711");
    assertThat(ldapUser.groups()).contains("cn=ldap-dba,ou=groups,dc=company", "ldap-dba");
  }

  /** The person's identifier in Active Directory, and that of the domain's users, number 513. */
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

    var ldapUser = directory.byPassword("ann", CompanyDirectory.PASSWORD).orElseThrow();

    assertThat(ldapUser.subject()).isEqualTo("00112233-4455-6677-8899-aabbccddeeff");
    assertThat(ldapUser.groups())
        .contains("domain users", "all dbas", "cn=all dbas,ou=groups,dc=company")
        .contains("db-viewers", "everybody");
  }

  @Test
  void activeDirectoryIsAskedAsThePageShowsIt() throws Exception {
    String root = CompanyDirectory.DOCUMENTED;
    company.add("dn: " + root, "objectClass: domain", "dc: example");
    company.add(
        "dn: cn=Ann," + root,
        "objectClass: user",
        "sAMAccountName: Ann",
        "objectGUID:: MyIRAFVEd2aImaq7zN3u/w==",
        "memberOf: CN=DBAs,OU=Groups,DC=example,DC=com",
        "userPassword: " + CompanyDirectory.PASSWORD);
    Map<String, String> shown = OpenLdap.shown("**Active Directory**");
    shown.put("FAILOVER_LDAP_URL", company.environment().get("FAILOVER_LDAP_URL"));
    assertThat(shown.remove("FAILOVER_LDAP_BIND_PASSWORD_FILE")).isNotNull();
    shown.put("FAILOVER_LDAP_BIND_PASSWORD", CompanyDirectory.LOOKUP_PASSWORD);

    var read = LdapSettingsReader.read(name -> Optional.ofNullable(shown.get(name)));

    assertThat(read.wrong()).isEmpty();
    LdapSettings settings = read.settings().orElseThrow();
    var ldapUser = directory(settings).byPassword("ann", CompanyDirectory.PASSWORD).orElseThrow();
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
  void identifiersMayBeBinary(String attribute, String value, String read) throws Exception {
    company.add(
        "dn: cn=Ann,ou=people,dc=company",
        "objectClass: user",
        "uid: ann",
        attribute + ":: " + value,
        "userPassword: " + CompanyDirectory.PASSWORD);
    Map<String, String> given = company.environment();
    given.put("FAILOVER_LDAP_ID_ATTRIBUTE", attribute);
    LdapSettings settings =
        LdapSettingsReader.read(name -> Optional.ofNullable(given.get(name)))
            .settings()
            .orElseThrow();

    assertThat(directory(settings).byPassword("ann", CompanyDirectory.PASSWORD))
        .hasValueSatisfying(ldapUser -> assertThat(ldapUser.subject()).isEqualTo(read));
  }

  /** Where people's entries name no group, or groups are in groups. */
  @Test
  void groupsThatNameTheirMembersAreFound() throws Exception {
    group("posix", "memberUid: lena");
    group("direct", "member: uid=lena,ou=people,dc=company");
    group(
        "second",
        "objectClass: groupOfUniqueNames",
        "uniqueMember: cn=direct,ou=groups,dc=company");
    group("third", "member: cn=second,ou=groups,dc=company");
    group("circle", "member: cn=third,ou=groups,dc=company", "member: cn=circle,ou=groups");
    group("others", "member: uid=lars,ou=people,dc=company");

    assertThat(directory.byPassword("lena", CompanyDirectory.PASSWORD).orElseThrow().groups())
        .contains("ldap-dba", "posix", "direct", "second", "third", "circle")
        .doesNotContain("others");
  }

  /** Groups of POSIX accounts, where the case of names counts, and one's own is told by number. */
  @Test
  void groupsOfPosixAccountsAreFound() throws Exception {
    company.add(
        "dn: uid=Eva,ou=people,dc=company",
        "objectClass: posixAccount",
        "uid: Eva",
        "gidNumber: 4000",
        "userPassword: " + CompanyDirectory.PASSWORD);
    group("named", "memberUid: Eva");
    group("primary", "objectClass: posixGroup", "gidNumber: 4000");
    group("another", "objectClass: posixGroup", "gidNumber: 4001");

    assertThat(directory.byPassword("eva", CompanyDirectory.PASSWORD).orElseThrow().groups())
        .contains("named", "primary")
        .doesNotContain("another");
  }

  private void group(String name, String... members) {
    List<String> ldif =
        new ArrayList<>(List.of("dn: cn=" + name + ",ou=groups,dc=company", "objectClass: group"));
    ldif.add("cn: " + name);
    ldif.addAll(List.of(members));
    company.add(ldif.toArray(String[]::new));
  }

  @ParameterizedTest
  @ValueSource(strings = {"nobody", "*", "lena)(uid=*", "le*", "\\2a", "nobody)(|(uid=lena)"})
  void aNameThatNobodyHasIsNoWayIn(String name) throws Exception {
    assertThat(directory.byPassword(name, CompanyDirectory.PASSWORD)).isEmpty();
  }

  @ParameterizedTest
  @ValueSource(strings = {"", "wrong", " "})
  void aWrongPasswordIsNone(String password) throws Exception {
    assertThat(directory.byPassword("lena", password)).isEmpty();
  }

  /** Locked, without a password, or disabled: each directory has its own word for "no". */
  @ParameterizedTest
  @ValueSource(ints = {19, 32, 48, 49, 53})
  void whomTheDirectoryRefusesStaysOut(int code) throws Exception {
    company.refuse("uid=lena,ou=people,dc=company", ResultCode.valueOf(code), "no");

    assertThat(directory.byPassword("lena", CompanyDirectory.PASSWORD)).isEmpty();
  }

  @Test
  void aNameThatSeveralHaveIsNobodys() throws Exception {
    for (int twin = 1; twin <= 3; twin++) {
      company.add(
          "dn: cn=" + twin + ",ou=people,dc=company",
          "objectClass: user",
          "uid: twin",
          "userPassword: " + CompanyDirectory.PASSWORD);

      assertThat(directory.byPassword("twin", CompanyDirectory.PASSWORD).isPresent())
          .isEqualTo(twin == 1);
    }
  }

  /** People may read less than whoever looks them up. */
  @Test
  void groupsAreLookedUpByWhoeverLooksPeopleUp() throws Exception {
    company.asked();
    directory.byPassword("lena", CompanyDirectory.PASSWORD);

    assertThat(company.asked()).startsWith("BIND", "SEARCH", "BIND", "BIND", "SEARCH");
  }

  @Test
  void aPasswordThatHasExpiredIsNotWrong() {
    company.refuse(
        "uid=lena,ou=people,dc=company",
        ResultCode.INVALID_CREDENTIALS,
        "password expired!",
        new PasswordExpiredControl());

    assertThatThrownBy(() -> directory.byPassword("lena", CompanyDirectory.PASSWORD))
        .isInstanceOf(SignInRefusedException.class);
  }

  @Test
  void aNameThatNobodyHasTakesTheSameWayAsAWrongPassword() throws Exception {
    company.asked();
    directory.byPassword("lena", "wrong");
    List<String> wrong = company.asked();
    directory.byPassword("nobody", "wrong");

    assertThat(company.asked()).isEqualTo(wrong).containsExactly("BIND", "SEARCH", "BIND");
  }

  @Test
  void aDirectoryThatIsAwaySaysWhatIsWrongWithEachServer() {
    String second = company.settings().servers().getLast().toString();
    company.close();

    assertThatThrownBy(() -> directory.byPassword("lena", CompanyDirectory.PASSWORD))
        .isInstanceOf(LDAPException.class)
        .hasMessageContainingAll("localhost:1: ", "; " + second + ": ", "refused");
  }

  @Test
  void peopleWaitOnceForAServerThatIsSilent() throws Exception {
    List<Socket> waiting = new ArrayList<>();
    try (ServerSocket silent = new ServerSocket(0, 1, InetAddress.getLoopbackAddress());
        ExecutorService people = Executors.newFixedThreadPool(4)) {
      fill(silent, waiting);
      LdapDirectory asked = after(new HostPort("127.0.0.1", silent.getLocalPort()));
      Callable<Optional<LdapDirectory.LdapUser>> signIn =
          () -> asked.byPassword("lena", CompanyDirectory.PASSWORD);

      for (var found :
          people.invokeAll(Collections.nCopies(4, signIn), 5_900, TimeUnit.MILLISECONDS)) {
        assertThat(found.get()).isPresent();
      }
      for (var found : people.invokeAll(List.of(signIn), 2_900, TimeUnit.MILLISECONDS)) {
        assertThat(found.get()).isPresent();
      }
    } finally {
      for (Socket each : waiting) {
        each.close();
      }
    }
  }

  /** Until the next one is not even refused. */
  private static void fill(ServerSocket silent, List<Socket> waiting) throws IOException {
    for (int i = 0; i < 10; i++) {
      Socket next = new Socket();
      waiting.add(next);
      try {
        next.connect(silent.getLocalSocketAddress(), 200);
      } catch (SocketTimeoutException full) {
        return;
      }
    }
    throw new AssertionError("Ten connections were taken");
  }

  /** It lets itself be called, and then cannot tell of people. */
  @Test
  void aServerThatIsIllIsAskedLastFromThenOn() throws Exception {
    try (CompanyDirectory ill = CompanyDirectory.start()) {
      ill.refuse(CompanyDirectory.LOOKUP, ResultCode.UNAVAILABLE, "starting");
      LdapDirectory asked = after(ill.settings().servers().getLast());

      assertThatThrownBy(() -> asked.byPassword("lena", CompanyDirectory.PASSWORD))
          .isInstanceOf(LDAPException.class);
      assertThat(asked.byPassword("lena", CompanyDirectory.PASSWORD)).isPresent();
    }
  }

  private LdapDirectory after(HostPort first) {
    return directory(company.settings(first, LdapTlsMode.NONE, CompanyDirectory.LOOKUP_PASSWORD));
  }

  private static LdapDirectory directory(LdapSettings settings) {
    return new LdapDirectory(settings, NOBODY, new SystemTime());
  }

  @Test
  void whoLooksPeopleUpMustBeLetIn() {
    LdapDirectory refused = directory(company.settings(AWAY, LdapTlsMode.NONE, "not the password"));

    assertThatThrownBy(() -> refused.byPassword("lena", CompanyDirectory.PASSWORD))
        .isInstanceOf(LDAPException.class);
    assertThat(Optional.of(company.settings()).toString()).doesNotContain("lookup password");
  }
}
