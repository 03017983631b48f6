package org.failoverdashboard.web.ldap;

import static org.assertj.core.api.Assertions.assertThat;

import com.unboundid.ldap.sdk.ResultCode;
import java.io.IOException;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpRequest.BodyPublishers;
import java.net.http.HttpResponse;
import java.net.http.HttpResponse.BodyHandlers;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.util.Base64;
import java.util.HexFormat;
import java.util.List;
import java.util.stream.Stream;
import org.failoverdashboard.fixtures.Eventually;
import org.failoverdashboard.web.Programs;
import org.failoverdashboard.web.access.Browser;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/**
 * Tests LDAP sign-in against a running server. {@code OidcConfigurationIT} covers the page in a
 * browser.
 */
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
@Tag("slow")
final class LdapIT {
  private static final String ME = "/api/v1/me";
  private static final String NO = "Incorrect username or password";
  private static final String AWAY = "Cannot verify your credentials";
  private static final String WAIT = "Too many failed sign-in attempts";
  private static final String RIGHT = CompanyDirectory.PASSWORD;
  private static final int FREE = 5;
  private static final HttpClient HTTP = HttpClient.newHttpClient();

  private CompanyProgram company;

  @BeforeAll
  void start() throws IOException {
    company = CompanyProgram.start();
  }

  @AfterAll
  void end() {
    company.close();
  }

  @Test
  void aUserGetsExactlyTheRolesOfTheirGroups() throws Exception {
    Browser lena = signedIn("Lena ", RIGHT);

    assertThat(lena.get(ME).body())
        .contains("\"name\":\"lena~directory\"", "\"grants\":[\"operator\"]");
    assertThat(lena.get("/simulate").statusCode()).isEqualTo(200);
    assertThat(lena.get("/access").statusCode()).isEqualTo(403);
    assertThat(lena.get("/api/v1/people").statusCode()).isEqualTo(403);
  }

  @Test
  void anLdapUserIsDistinctFromALocalUserOfTheSameName() throws Exception {
    assertThat(signedIn("admin", RIGHT).get(ME).body())
        .contains("\"name\":\"admin~directory\"", "\"grants\":[\"operator\"]");
    assertThat(signedIn("admin", company.program().adminPassword()).get(ME).body())
        .contains("\"name\":\"admin\"", "\"grants\":[\"admin\"]");
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      quoteCharacter = '"',
      value = {
        "lena|wrong",
        "nobody|" + RIGHT,
        "lena|\"\"", // a directory takes it for a sign-in as nobody
        "*|" + RIGHT,
        "le*|" + RIGHT,
        "lena)(uid=*|" + RIGHT,
        "\"nobody)(|(uid=lena\"|" + RIGHT,
        "uid=lena,ou=people,dc=company|" + RIGHT,
        "lena~directory|" + RIGHT,
      })
  void allOthersAreAnsweredTheSame(String name, String password) throws Exception {
    Browser somebody = company.browser();

    String answer = somebody.signIn(name, password).body();

    assertThat(answer).contains(NO).doesNotContain(AWAY);
    assertThat(somebody.isSignedIn()).isFalse();
    assertThat(somebody.get(ME).statusCode()).isEqualTo(401);
  }

  /** More often than one may be wrong. */
  @Test
  void aUserWithoutAMappedGroupSeesHowToRequestAccess() throws Exception {
    for (int i = 0; i <= FREE; i++) {
      Browser lars = company.browser();

      assertThat(lars.signIn("lars", RIGHT).body())
          .contains("None of your groups has access to Failover Dashboard. Ask admin to add you")
          .contains("Groups with access: ldap-dba (operator), ldap-team (operator:ordesr).")
          .doesNotContain(NO);
      assertThat(lars.isSignedIn()).isFalse();
    }
    assertThat(answerTo("lars", "wrong")).contains(NO).doesNotContain("ldap-dba");
    refused("lars", "None of the user's groups is mapped to a role");
  }

  @Test
  void anLdapPasswordIsRejectedForApiAccess() throws Exception {
    assertThat(basic("lena", RIGHT, ME).statusCode()).isEqualTo(401);
    assertThat(basic("lena~directory", RIGHT, ME).statusCode()).isEqualTo(401);
  }

  @Test
  void failedAttemptsAreThrottledAndAudited() throws Exception {
    for (int i = 0; i <= FREE; i++) {
      assertThat(answerTo("guessed", "wrong " + i)).contains(NO);
    }

    assertThat(answerTo("guessed", RIGHT)).contains(WAIT);
    Eventually.holds("the event", () -> events().contains("Wrong name or password from 127.0.0.1"));
  }

  @Test
  void aUserRemovedFromAllGroupsLosesAccessAtTheNextSignIn() throws Exception {
    Browser before = signedIn("moved", RIGHT);
    company.people().move("moved", "ldap-cleaners");
    assertThat(before.get(ME).statusCode()).isEqualTo(200);

    assertThat(answerTo("moved", RIGHT)).contains("None of your groups has access");

    assertThat(before.get(ME).statusCode()).isEqualTo(401);
    company.people().move("moved", "ldap-dba");
    assertThat(signedIn("moved", RIGHT).get(ME).statusCode()).isEqualTo(200);
  }

  /** As releases kept people of Active Directory that did not read its identifier. */
  @Test
  void aUserKeepsTheAccountWhenTheServerAddressChanges() throws Exception {
    signedIn("moving", RIGHT);
    assertThat(
            changed(
                "update person set issuer = 'ldap://10.0.0.9:389', name = 'moving~10.0.0.9',"
                    + " subject = 'uid=moving,ou=people,dc=company'"
                    + " where name = 'moving~directory'"))
        .isEqualTo(1);

    for (int time = 0; time < 2; time++) {
      assertThat(signedIn("moving", RIGHT).get(ME).body()).contains("moving~10.0.0.9");
    }
  }

  /** As releases kept people of eDirectory, whose identifier is binary. */
  @Test
  void aUserStoredWithADamagedIdKeepsTheAccount() throws Exception {
    byte[] id = HexFormat.of().parseHex("e5f0c1aa41db4a4fa1b2e5f0c1aa41db");
    company
        .people()
        .add(
            "dn: uid=binary,ou=people,dc=company",
            "objectClass: inetOrgPerson",
            "uid: binary",
            "entryUUID:: " + Base64.getEncoder().encodeToString(id),
            "memberOf: cn=ldap-dba,ou=groups,dc=company",
            "userPassword: " + RIGHT);
    signedIn("binary", RIGHT);
    assertThat(
            changed(
                "update person set name = 'binary~before', subject = '"
                    + new String(id, StandardCharsets.UTF_8)
                    + "' where subject = 'e5f0c1aa41db4a4fa1b2e5f0c1aa41db'"))
        .isEqualTo(1);

    for (int time = 0; time < 2; time++) {
      assertThat(signedIn("binary", RIGHT).get(ME).body()).contains("binary~before");
    }
  }

  @Test
  void aDisabledUserIsRejected() throws Exception {
    Browser before = signedIn("unwanted", RIGHT);
    assertThat(rest("PUT", "/people/unwanted~directory", "{\"disabled\":true}").statusCode())
        .isEqualTo(200);

    assertThat(answerTo("unwanted", RIGHT))
        .contains("Your account is disabled. Ask admin to enable");
    assertThat(before.get(ME).statusCode()).isEqualTo(401);
    refused("unwanted", "The account is disabled");
  }

  /** In links and in addresses, too. */
  @Test
  void aNameMayContainAnApostrophe() throws Exception {
    String name = "pat o'brien~directory";
    String encoded = "pat%20o%27brien%7Edirectory";
    Browser pat = signedIn("Pat O'Brien", RIGHT);
    assertThat(pat.get(ME).body()).contains("\"name\":\"" + name + "\"");
    Browser admin = signedIn("admin", company.program().adminPassword());

    assertThat(admin.get("/access").body()).contains("href=\"/access/people/" + encoded + "\"");
    assertThat(admin.get("/access/people/" + encoded).body()).contains("<h1>" + name + "</h1>");
  }

  /** As FreeIPA shows everybody, below {@code cn=accounts} and {@code cn=compat}. */
  @Test
  void anAmbiguousNameIsRejectedAndLogged() throws Exception {
    for (String below : List.of("accounts", "compat")) {
      company
          .people()
          .add(
              "dn: cn=twin " + below + ",ou=people,dc=company",
              "objectClass: posixAccount",
              "uid: twin",
              "memberOf: cn=ldap-dba,ou=groups,dc=company",
              "userPassword: " + RIGHT);
    }

    assertThat(answerTo("twin", RIGHT)).contains(NO);
    assertThat(Files.readString(company.program().liberty().log()))
        .contains(
            "FAILOVER_LDAP_FILTER finds several entries for one name below"
                + " ou=people,dc=company; set FAILOVER_LDAP_USERS to a narrower base DN");
  }

  /** As Active Directory says it; more often than one may be wrong. */
  @ParameterizedTest
  @ValueSource(strings = {"532", "773"})
  void anExpiredPasswordIsReported(String error) throws Exception {
    company
        .people()
        .refuse(
            "uid=late,ou=people,dc=company",
            ResultCode.INVALID_CREDENTIALS,
            "80090308: LdapErr: DSID-0C090447, comment: AcceptSecurityContext error, data "
                + error
                + ", v4563");
    for (int i = 0; i <= FREE; i++) {
      assertThat(answerTo("late", RIGHT))
          .contains("Your directory password has expired or must be changed.")
          .doesNotContain(NO);
    }
    assertThat(answerTo("late", "wrong")).contains(NO);
    refused("late", "The password in the directory has expired or must be changed");
  }

  @Test
  void aNameTakenByAnEarlierAccountIsRejected() throws Exception {
    signedIn("namesake", RIGHT);
    assertThat(changed("update person set subject = 'other' where name = 'namesake~directory'"))
        .isEqualTo(1);

    assertThat(answerTo("namesake", RIGHT)).contains("already has your username");
    refused("namesake", "Another account from this identity provider already has this name");
  }

  /** As releases left people that took another address for another directory. */
  @Test
  void duplicateAccountsAreDisabledAndRevokedTogether() throws Exception {
    signedIn("twice", RIGHT);
    assertThat(
            changed(
                "insert into person (id, name, password_hash, grants, created_at, issuer, subject)"
                    + " select gen_random_uuid(), 'twice~10.0.0.9', '', grants, created_at,"
                    + " 'ldaps://10.0.0.9:636', subject from person where name = 'twice~directory'"))
        .isEqualTo(1);

    for (String one : List.of("twice~directory", "twice~10.0.0.9")) {
      changed("update person set disabled = name = '" + one + "' where name like 'twice~%'");
      assertThat(answerTo("twice", RIGHT)).as(one).contains("Your account is disabled");
    }
    changed("update person set disabled = false where name like 'twice~%'");
    assertThat(signedIn("twice", RIGHT).get(ME).body()).contains("twice~directory");
    company.people().move("twice", "ldap-cleaners");
    assertThat(answerTo("twice", RIGHT)).contains("None of your groups has access");
    assertThat(changed("delete from person where name like 'twice~%' and grants = ''"))
        .isEqualTo(2);
  }

  private int changed(String sql) {
    return Programs.control(company.program()).update(sql);
  }

  @Test
  void groupGrantsArePreviewedAndTyposAreReported() throws Exception {
    Browser admin = signedIn("admin", company.program().adminPassword());

    assertThat(admin.get("/access?could=act").body())
        .contains(">ldap-dba<", "FAILOVER_LDAP_ROLES, group ldap-team: There is no cluster called");
    assertThat(Files.readString(company.program().liberty().log()))
        .contains("group ldap-team: There is no cluster called ordesr.")
        .contains("Unknown setting FAILOVER_NODE_TLS");
    HttpResponse<String> created =
        rest(
            "POST",
            "/people",
            "{\"name\":\"typed\",\"password\":\"a long password 1\",\"grants\":[\"operator:ordesr\"]}");
    assertThat(created.statusCode()).as(created.body()).isEqualTo(201);
    assertThat(created.headers().firstValue("Failover-Warning"))
        .contains("There is no cluster called ordesr.");
  }

  @Test
  void aDirectoryOutageIsReportedAndNotCountedAsAFailure() throws Exception {
    Browser before = signedIn("lena", RIGHT);
    company.people().away();
    try {
      for (int i = 0; i < FREE; i++) {
        assertThat(answerTo("away", RIGHT)).contains(AWAY).doesNotContain(NO);
      }
      assertThat(before.get(ME).statusCode()).isEqualTo(200);
      assertThat(signedIn("admin", company.program().adminPassword()).isSignedIn()).isTrue();
      for (int i = 0; i <= FREE; i++) {
        assertThat(answerTo("target", "guessed " + i)).contains(AWAY);
      }
      assertThat(answerTo("target", "guessed")).contains(WAIT);
    } finally {
      company.people().back();
    }

    assertThat(signedIn("away", RIGHT).get(ME).body()).contains("away~directory");
  }

  private Browser signedIn(String name, String password) throws Exception {
    Browser somebody = company.browser();
    String answer = somebody.signIn(name, password).body();
    assertThat(somebody.isSignedIn()).as(answer).isTrue();
    return somebody;
  }

  private String answerTo(String name, String password) throws Exception {
    return company.browser().signIn(name, password).body();
  }

  /** Administrators see it in the history. */
  private void refused(String name, String why) {
    Eventually.holds(
        "the event",
        () ->
            Stream.of(events().split("\"position\"", -1))
                .anyMatch(event ->
                    event.contains("access.provider.refused")
                        && event.contains(name + "~directory")
                        && event.contains(why)));
  }

  private String events() {
    try {
      return basic(
              "admin", company.program().adminPassword(), "/api/v1/events?stream=access&limit=200")
          .body();
    } catch (IOException | InterruptedException e) {
      throw new AssertionError(e);
    }
  }

  private HttpResponse<String> basic(String name, String password, String path)
      throws IOException, InterruptedException {
    return HTTP.send(request(name, password, path).build(), BodyHandlers.ofString());
  }

  /** As the administrator. */
  private HttpResponse<String> rest(String method, String path, String json)
      throws IOException, InterruptedException {
    return HTTP.send(
        request("admin", company.program().adminPassword(), "/api/v1" + path)
            .header("Content-Type", "application/json")
            .method(method, BodyPublishers.ofString(json))
            .build(),
        BodyHandlers.ofString());
  }

  private HttpRequest.Builder request(String name, String password, String path) {
    return HttpRequest.newBuilder(company.program().uri().resolve(path))
        .header("Authorization", Programs.basic(name, password));
  }
}
