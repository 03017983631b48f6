package org.failoverdashboard.common.postgres;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.util.List;
import org.failoverdashboard.common.network.HostPort;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** What is expected is what {@code PQconninfoParse} of libpq 15 makes of the same text. */
class ConnectionStringTest {
  private static final HostPort NEW_PRIMARY = new HostPort("10.0.0.9", 5433);

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      quoteCharacter = '"',
      textBlock =
          """
          host=a port=1 user=u                          | host='a' port='1' user='u'
          "  host = a  user = u "                       | host='a' user='u'
          host=a password='p w' user=u                  | host='a' password='p w' user='u'
          password=ab'cd host=a                         | password='ab\\'cd' host='a'
          password=it\\'s host=a                        | password='it\\'s' host='a'
          password='it\\'s \\\\ a b' host=a             | password='it\\'s \\\\ a b' host='a'
          password=p\\ w host=a                         | password='p w' host='a'
          password=tail\\                               | password='tail'
          host='a'user='u'                              | host='a' user='u'
          host=a application_name=''                    | host='a' application_name=''
          host= user=u                                  | host='user=u'
          host=a host=b                                 | host='b'
          host=a,b port=1,2 target_session_attrs=any    | host='a,b' port='1,2' target_session_attrs='any'
          postgresql://u:p%40ss@a:1/db?sslmode=disable  | user='u' password='p@ss' host='a' port='1' dbname='db' sslmode='disable'
          postgres://u@a,b:1,[::1]:2/?connect_timeout=3 | user='u' host='a,b,::1' port=',1,2' connect_timeout='3'
          postgresql://u@[2001:db8::1]                  | user='u' host='2001:db8::1'
          postgresql://%2Ftmp%2Fsocket/db               | host='/tmp/socket' dbname='db'
          postgresql:///db?host=/tmp&port=1&user=u      | dbname='db' host='/tmp' port='1' user='u'
          postgresql://a?ssl=true                       | host='a' sslmode='require'
          postgresql://u:@a                             | user='u' host='a'
          postgresql://u:a:b@h                          | user='u' password='a:b' host='h'
          postgresql://u:p@x@h/                         | user='u' password='p' host='x@h'
          postgresql://a?application_name=%C3%BC%20x+y  | host='a' application_name='ü x+y'
          postgresql://a/db/x@y?user=u                  | host='a' dbname='db/x@y' user='u'
          postgresql://                                 | ""
          ""                                            | ""
          """)
  void parsesConnectionStringLikeLibpq(String text, String canonical) {
    assertThat(ConnectionString.parse(text).format()).isEqualTo(canonical);
    assertThat(ConnectionString.parse(canonical).format()).isEqualTo(canonical);
  }

  @Test
  void systemRootCertificatesImplyHostVerification() {
    assertThat(ConnectionString.parse("sslmode=verify-full").checksHost()).isTrue();
    assertThat(ConnectionString.parse("sslrootcert=system").checksHost()).isTrue();
    assertThat(ConnectionString.parse("sslmode=verify-ca sslrootcert=ca.pem").checksHost())
        .isFalse();
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "secret",
        "= secret",
        "host=a password='secret",
        "host=a password='secret\\'",
        "postgresql://u:secret%zz@a",
        "postgresql://u:secret%00@a",
        "postgresql://u:secret%4@a",
        "postgresql://u:secret@[::1/db",
        "postgresql://u:secret@[]/db",
        "postgresql://u:secret@[::1]x/db",
        "postgresql://a?secret",
        "postgresql://a?options=secret=b",
        "postgresql://a?user=secret&&port=1"
      })
  void rejectsInvalidStringWithoutQuotingIt(String text) {
    assertThatThrownBy(() -> ConnectionString.parse(text))
        .isInstanceOf(IllegalArgumentException.class)
        .hasMessageContaining("cannot be read")
        .hasMessageNotContaining("secret");
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      quoteCharacter = '"',
      textBlock =
          """
          host=a port=1 user=u               | host='10.0.0.9' port='5433' user='u'
          user=u                             | user='u' host='10.0.0.9' port='5433'
          host=a hostaddr=1.2.3.4 user=u     | host='10.0.0.9' user='u' port='5433'
          host=a,b port=1,2 user=u           | host='10.0.0.9' port='5433' user='u'
          host=/tmp target_session_attrs=any | host='10.0.0.9' target_session_attrs='any' port='5433'
          host=a target_session_attrs=standby | host='10.0.0.9' port='5433'
          service=up user=u                  | service='up' user='u' host='10.0.0.9' port='5433' hostaddr='' target_session_attrs='any'
          service=up target_session_attrs=standby | service='up' host='10.0.0.9' port='5433' hostaddr='' target_session_attrs='any'
          service=up target_session_attrs=primary | service='up' target_session_attrs='primary' host='10.0.0.9' port='5433' hostaddr=''
          postgres://u:p@a,[::1]/?sslmode=require | user='u' password='p' host='10.0.0.9' port='5433' sslmode='require'
          """)
  void replacingPrimaryChangesOnlyTheAddress(String before, String after) {
    assertThat(ConnectionString.parse(before).withPrimary(NEW_PRIMARY).format()).isEqualTo(after);
  }

  @Test
  void withApplicationNameReplacesExistingName() {
    assertThat(
            ConnectionString.parse("host=a application_name=x user=u")
                .withApplicationName("b")
                .format())
        .isEqualTo("host='a' application_name='b' user='u'");
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      quoteCharacter = '"',
      textBlock =
          """
          host=a                           | a:5432
          host=a,b port=7                  | a:7, b:7
          host=a,b port=,8                 | a:5432, b:8
          host=a hostaddr=1.2.3.4 port=6   | a:6, 1.2.3.4:6
          host=/tmp,b port=1,2             | b:2
          host=@tmp                        | ""
          user=u                           | ""
          host=a port=none                 | ""
          postgresql://[::1]:5433,c/       | ::1:5433, c:5432
          """)
  void listsTargetAddresses(String text, String addresses) {
    assertThat(ConnectionString.parse(text).addresses().stream().map(HostPort::toString))
        .isEqualTo(addresses.isEmpty() ? List.of() : List.of(addresses.split(", ")));
  }

  @ParameterizedTest
  @ValueSource(strings = {"host=a password=secret", "postgres://u:secret@a"})
  void toStringOmitsPassword(String text) {
    assertThat(ConnectionString.parse(text).toString()).doesNotContain("secret");
  }
}
