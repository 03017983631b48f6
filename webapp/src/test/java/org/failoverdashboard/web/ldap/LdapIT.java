package org.failoverdashboard.web.ldap;

import static org.assertj.core.api.Assertions.assertThat;

import com.unboundid.ldap.sdk.ResultCode;
import java.io.IOException;
import java.net.http.HttpResponse;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.util.Base64;
import java.util.HexFormat;
import java.util.List;
import java.util.stream.Stream;
import org.failoverdashboard.fixtures.Eventually;
import org.failoverdashboard.web.Programs;
import org.failoverdashboard.web.access.Browser;
import org.failoverdashboard.web.access.Staff;
import org.failoverdashboard.web.access.Visitor;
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
@Tag("identity")
final class LdapIT {
  private static final String ME_PATH = "/api/v1/me";
  private static final String INVALID_MESSAGE = "Incorrect username or password";
  private static final String OUTAGE_MESSAGE = "Cannot verify your credentials";
  private static final String THROTTLED_MESSAGE = "Too many failed sign-in attempts";
  private static final String CORRECT_PASSWORD = CompanyDirectory.PASSWORD;
  private static final int FREE_ATTEMPTS = 5;

  private CompanyProgram company;
  private Staff staff;

  @BeforeAll
  void start() throws IOException {
    company = CompanyProgram.start();
    staff = new Staff(company.server());
  }

  @AfterAll
  void stop() {
    company.close();
  }

  @Test
  @Tag("smoke")
  void aUserGetsExactlyTheRolesOfTheirGroups() throws Exception {
    Browser lena = signIn("Lena ", CORRECT_PASSWORD);

    assertThat(lena.get(ME_PATH).body())
        .contains("\"name\":\"lena~directory\"", "\"grants\":[\"operator\"]");
    assertThat(lena.get("/simulate").statusCode()).isEqualTo(200);
    assertThat(lena.get("/access").statusCode()).isEqualTo(403);
    assertThat(lena.get("/api/v1/users").statusCode()).isEqualTo(403);
  }

  @Test
  void anLdapUserIsDistinctFromALocalUserOfTheSameName() throws Exception {
    assertThat(signIn("admin", CORRECT_PASSWORD).get(ME_PATH).body())
        .contains("\"name\":\"admin~directory\"", "\"grants\":[\"operator\"]");
    assertThat(signIn("admin", company.server().adminPassword()).get(ME_PATH).body())
        .contains("\"name\":\"admin\"", "\"grants\":[\"admin\"]");
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      quoteCharacter = '"',
      value = {
        "lena|wrong",
        "nobody|" + CORRECT_PASSWORD,
        "lena|\"\"", // LDAP treats an empty password as an anonymous bind
        "*|" + CORRECT_PASSWORD,
        "le*|" + CORRECT_PASSWORD,
        "lena)(uid=*|" + CORRECT_PASSWORD,
        "\"nobody)(|(uid=lena\"|" + CORRECT_PASSWORD,
        "uid=lena,ou=people,dc=company|" + CORRECT_PASSWORD,
        "lena~directory|" + CORRECT_PASSWORD,
      })
  void allKindsOfInvalidCredentialsGetTheSameResponse(String name, String password)
      throws Exception {
    Browser browser = company.browser();

    String responseBody = browser.signIn(name, password).body();

    assertThat(responseBody).contains(INVALID_MESSAGE).doesNotContain(OUTAGE_MESSAGE);
    assertThat(browser.isSignedIn()).isFalse();
    assertThat(browser.get(ME_PATH).statusCode()).isEqualTo(401);
  }

  /** More often than one may be wrong. */
  @Test
  void aUserWithoutAMappedGroupSeesHowToRequestAccess() throws Exception {
    for (int i = 0; i <= FREE_ATTEMPTS; i++) {
      Browser lars = company.browser();

      assertThat(lars.signIn("lars", CORRECT_PASSWORD).body())
          .contains("None of your groups", "Ask admin")
          .contains("ldap-dba (operator), ldap-team (operator:ordesr).")
          .doesNotContain(INVALID_MESSAGE);
      assertThat(lars.isSignedIn()).isFalse();
    }
    assertThat(signInResponse("lars", "wrong"))
        .contains(INVALID_MESSAGE)
        .doesNotContain("ldap-dba");
    awaitRejectionEvent("lars", "None of the user's groups is mapped to a role");
  }

  @Test
  void anLdapPasswordIsRejectedForApiAccess() throws Exception {
    for (String name : List.of("lena", "lena~directory")) {
      Visitor lena = Visitor.withPassword(name, CORRECT_PASSWORD, company.server().uri());
      assertThat(lena.page(ME_PATH).statusCode()).isEqualTo(401);
    }
  }

  @Test
  void failedSignInAttemptsAreThrottledAndAudited() throws Exception {
    for (int i = 0; i <= FREE_ATTEMPTS; i++) {
      assertThat(signInResponse("guessed", "wrong " + i)).contains(INVALID_MESSAGE);
    }

    assertThat(signInResponse("guessed", CORRECT_PASSWORD)).contains(THROTTLED_MESSAGE);
    staff.awaitEvents("Wrong name or password from 127.0.0.1");
  }

  @Test
  void aUserRemovedFromAllGroupsLosesAccessAtTheNextSignIn() throws Exception {
    Browser before = signIn("moved", CORRECT_PASSWORD);
    company.ldap().moveToGroup("moved", "ldap-cleaners");
    assertThat(before.get(ME_PATH).statusCode()).isEqualTo(200);

    assertThat(signInResponse("moved", CORRECT_PASSWORD)).contains("None of your groups");

    assertThat(before.get(ME_PATH).statusCode()).isEqualTo(401);
    company.ldap().moveToGroup("moved", "ldap-dba");
    assertThat(signIn("moved", CORRECT_PASSWORD).get(ME_PATH).statusCode()).isEqualTo(200);
  }

  /**
   * Earlier releases did not read Active Directory's identifier and stored its users in this form.
   */
  @Test
  void userKeepsAccountWhenLdapServerAddressChanges() throws Exception {
    signIn("moving", CORRECT_PASSWORD);
    assertThat(
            executeUpdate(
                "update person set issuer = 'ldap://10.0.0.9:389', name = 'moving~10.0.0.9',"
                    + " subject = 'uid=moving,ou=people,dc=company'"
                    + " where name = 'moving~directory'"))
        .isEqualTo(1);

    for (int time = 0; time < 2; time++) {
      assertThat(signIn("moving", CORRECT_PASSWORD).get(ME_PATH).body())
          .contains("moving~10.0.0.9");
    }
  }

  /** Earlier releases stored eDirectory's binary identifier in this corrupted form. */
  @Test
  void userKeepsAccountWhenStoredLdapIdIsCorrupted() throws Exception {
    byte[] id = HexFormat.of().parseHex("e5f0c1aa41db4a4fa1b2e5f0c1aa41db");
    company
        .ldap()
        .add(
            "dn: uid=binary,ou=people,dc=company",
            "objectClass: inetOrgPerson",
            "uid: binary",
            "entryUUID:: " + Base64.getEncoder().encodeToString(id),
            "memberOf: cn=ldap-dba,ou=groups,dc=company",
            "userPassword: " + CORRECT_PASSWORD);
    signIn("binary", CORRECT_PASSWORD);
    assertThat(
            executeUpdate(
                "update person set name = 'binary~before', subject = '"
                    + new String(id, StandardCharsets.UTF_8)
                    + "' where subject = 'e5f0c1aa41db4a4fa1b2e5f0c1aa41db'"))
        .isEqualTo(1);

    for (int time = 0; time < 2; time++) {
      assertThat(signIn("binary", CORRECT_PASSWORD).get(ME_PATH).body()).contains("binary~before");
    }
  }

  @Test
  void aDisabledUserIsRejected() throws Exception {
    Browser before = signIn("unwanted", CORRECT_PASSWORD);
    assertThat(rest("PUT", "/users/unwanted~directory", "{\"disabled\":true}").statusCode())
        .isEqualTo(200);

    assertThat(signInResponse("unwanted", CORRECT_PASSWORD))
        .contains("Your account is disabled. Ask admin to enable");
    assertThat(before.get(ME_PATH).statusCode()).isEqualTo(401);
    awaitRejectionEvent("unwanted", "The account is disabled");
  }

  /** In links and in addresses, too. */
  @Test
  void usernameMayContainAnApostrophe() throws Exception {
    String name = "pat o'brien~directory";
    String encodedName = "pat%20o%27brien%7Edirectory";
    Browser pat = signIn("Pat O'Brien", CORRECT_PASSWORD);
    assertThat(pat.get(ME_PATH).body()).contains("\"name\":\"" + name + "\"");
    Browser admin = signIn("admin", company.server().adminPassword());

    assertThat(admin.get("/access").body()).contains("href=\"/access/users/" + encodedName + "\"");
    assertThat(admin.get("/access/users/" + encodedName).body()).contains("<h1>" + name + "</h1>");
  }

  /** As FreeIPA shows everybody, below {@code cn=accounts} and {@code cn=compat}. */
  @Test
  void usernameMatchingSeveralEntriesIsRejectedAndLogged() throws Exception {
    for (String orgUnit : List.of("accounts", "compat")) {
      company
          .ldap()
          .add(
              "dn: cn=twin " + orgUnit + ",ou=people,dc=company",
              "objectClass: posixAccount",
              "uid: twin",
              "memberOf: cn=ldap-dba,ou=groups,dc=company",
              "userPassword: " + CORRECT_PASSWORD);
    }

    assertThat(signInResponse("twin", CORRECT_PASSWORD)).contains(INVALID_MESSAGE);
    assertThat(Files.readString(company.server().liberty().log()))
        .containsPattern("FAILOVER_LDAP_FILTER finds several .*ou=people,dc=company.*_LDAP_USERS");
  }

  /** As Active Directory says it; more often than one may be wrong. */
  @ParameterizedTest
  @ValueSource(strings = {"532", "773"})
  void anExpiredPasswordIsReported(String error) throws Exception {
    company
        .ldap()
        .refuseBind(
            "uid=late,ou=people,dc=company",
            ResultCode.INVALID_CREDENTIALS,
            "80090308: LdapErr: DSID-0C090447, comment: AcceptSecurityContext error, data "
                + error
                + ", v4563");
    for (int i = 0; i <= FREE_ATTEMPTS; i++) {
      assertThat(signInResponse("late", CORRECT_PASSWORD))
          .contains("password has expired")
          .doesNotContain(INVALID_MESSAGE);
    }
    assertThat(signInResponse("late", "wrong")).contains(INVALID_MESSAGE);
    awaitRejectionEvent("late", "The password in the directory has expired or must be changed");
  }

  @Test
  void aNameTakenByAnEarlierAccountIsRejected() throws Exception {
    signIn("namesake", CORRECT_PASSWORD);
    assertThat(
            executeUpdate("update person set subject = 'other' where name = 'namesake~directory'"))
        .isEqualTo(1);

    assertThat(signInResponse("namesake", CORRECT_PASSWORD)).contains("already has your username");
    awaitRejectionEvent(
        "namesake", "Another account from this identity provider already has this name");
  }

  /**
   * Earlier releases treated a new server address as a new directory and created duplicate
   * accounts.
   */
  @Test
  void duplicateAccountsAreDisabledAndRevokedTogether() throws Exception {
    signIn("twice", CORRECT_PASSWORD);
    assertThat(
            executeUpdate(
                "insert into person (id, name, password_hash, grants, created_at, issuer, subject)"
                    + " select gen_random_uuid(), 'twice~10.0.0.9', '', grants, created_at,"
                    + " 'ldaps://10.0.0.9:636', subject from person where name = 'twice~directory'"))
        .isEqualTo(1);

    for (String accountName : List.of("twice~directory", "twice~10.0.0.9")) {
      executeUpdate(
          "update person set disabled = name = '" + accountName + "' where name like 'twice~%'");
      assertThat(signInResponse("twice", CORRECT_PASSWORD))
          .as(accountName)
          .contains("Your account is disabled");
    }
    executeUpdate("update person set disabled = false where name like 'twice~%'");
    assertThat(signIn("twice", CORRECT_PASSWORD).get(ME_PATH).body()).contains("twice~directory");
    company.ldap().moveToGroup("twice", "ldap-cleaners");
    assertThat(signInResponse("twice", CORRECT_PASSWORD)).contains("None of your groups");
    assertThat(executeUpdate("delete from person where name like 'twice~%' and grants = ''"))
        .isEqualTo(2);
  }

  private int executeUpdate(String sql) {
    return Programs.controlDatabase(company.server()).update(sql);
  }

  @Test
  void groupGrantsArePreviewedAndTyposAreReported() throws Exception {
    Browser admin = signIn("admin", company.server().adminPassword());

    assertThat(admin.get("/access?could=act").body())
        .contains(">ldap-dba<", "FAILOVER_LDAP_ROLES, group ldap-team: There is no cluster called");
    assertThat(Files.readString(company.server().liberty().log()))
        .contains("group ldap-team: There is no cluster called ordesr.")
        .contains("Unknown setting FAILOVER_NODE_TLS");
    HttpResponse<String> response =
        rest(
            "POST",
            "/users",
            "{\"name\":\"typed\",\"password\":\"a long password 1\",\"grants\":[\"operator:ordesr\"]}");
    assertThat(response.statusCode()).as(response.body()).isEqualTo(201);
    assertThat(response.headers().firstValue("Failover-Warning"))
        .contains("There is no cluster called ordesr.");
  }

  @Test
  void ldapOutageIsReportedAndNotCountedAsFailedSignIn() throws Exception {
    Browser before = signIn("lena", CORRECT_PASSWORD);
    company.ldap().stopListening();
    try {
      for (int i = 0; i < FREE_ATTEMPTS; i++) {
        assertThat(signInResponse("away", CORRECT_PASSWORD))
            .contains(OUTAGE_MESSAGE)
            .doesNotContain(INVALID_MESSAGE);
      }
      assertThat(before.get(ME_PATH).statusCode()).isEqualTo(200);
      assertThat(signIn("admin", company.server().adminPassword()).isSignedIn()).isTrue();
      for (int i = 0; i <= FREE_ATTEMPTS; i++) {
        assertThat(signInResponse("target", "guessed " + i)).contains(OUTAGE_MESSAGE);
      }
      assertThat(signInResponse("target", "guessed")).contains(THROTTLED_MESSAGE);
    } finally {
      company.ldap().resumeListening();
    }

    assertThat(signIn("away", CORRECT_PASSWORD).get(ME_PATH).body()).contains("away~directory");
  }

  private Browser signIn(String name, String password) throws Exception {
    Browser browser = company.browser();
    String responseBody = browser.signIn(name, password).body();
    assertThat(browser.isSignedIn()).as(responseBody).isTrue();
    return browser;
  }

  private String signInResponse(String name, String password) throws Exception {
    return company.browser().signIn(name, password).body();
  }

  /** Administrators see it in the history. */
  private void awaitRejectionEvent(String name, String reason) {
    Eventually.holds(
        "the event",
        () ->
            Stream.of(staff.events(200).split("\"position\"", -1))
                .anyMatch(event ->
                    event.contains("access.provider.refused")
                        && event.contains(name + "~directory")
                        && event.contains(reason)));
  }

  private HttpResponse<String> rest(String method, String path, String json) throws Exception {
    return staff.admin().rest(method, path, json);
  }
}
