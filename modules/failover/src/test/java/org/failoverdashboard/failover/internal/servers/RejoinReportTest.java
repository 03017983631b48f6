package org.failoverdashboard.failover.internal.servers;

import static org.assertj.core.api.Assertions.assertThat;

import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Tests how the rejoin script reads the output of pg_waldump. */
final class RejoinReportTest {
  private static final String SCAN =
      """
      . src/main/rejoin/report.sh
      saving=$1 BIN=. REPORT_ROWS=1
      mkdir "$saving/work"
      own_timeline() { echo 1; }
      format_lsn() { echo 0/1; }
      as_postgres() {
        [[ $* == *pg_waldump* ]] || { "$@"; return; }
        printf 'rmgr: LogicalMessage tx: 7, lsn: 0/2, prev 0/1, desc: MESSAGE transactional, prefix "a"; payload (2 bytes): 78 78\\n'
      }
      scan_wal '{ print }'
      """;

  /**
   * A payload can have many megabytes, and the time that mawk takes grows with the square of a
   * line's length.
   */
  @Test
  void payloadOfALogicalMessageDoesNotReachAwk(@TempDir Path directory) throws Exception {
    assertThat(Scripts.run(List.of("bash", "-ec", SCAN, "test", directory.toString())))
        .endsWith("prefix \"a\"");
  }
}
