package org.failoverdashboard.failover.internal.servers;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Tests the function of rejoin.sh that chooses the action. */
@Tag("slow")
class RejoinChoiceTest {
  private static final String CHOOSE =
      """
      . src/main/rejoin/choice.sh
      for pair in request=rejoin source=primary data=usable role=primary later_timeline=source $1; do
        fact[${pair%=*}]=${pair#*=}
      done
      choose_action
      if [ "$action" = copy ]; then echo "$action $old_data"; else echo "$action"; fi
      """;

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      textBlock =
          """
          history=diverged                                              | rewind
          history=diverged writable=yes                                 | rewind
          history=diverged role=standby                                 | rewind
          history=diverged space_obstacle=x                             | rewind
          history=contained                                             | follow
          history=behind role=standby file_obstacle=x                   | follow
          history=contained role=standby source=standby                 | follow
          history=diverged rewind_obstacle=x                            | copy unique
          history=diverged rewind_obstacle=x saved=yes                  | copy saved
          history=diverged rewind_obstacle=x saved=yes role=standby     | copy unique
          history=conflict saved=yes                                    | copy unique
          history=contained wal_removed=yes                             | copy redundant
          history=behind wal_removed=yes                                | copy unique
          request=rebuild role=standby history=contained                | copy redundant
          request=rebuild role=standby history=ahead                    | copy unique
          request=rebuild data=damaged                                  | copy unique
          request=rebuild data=empty                                    | copy useless
          data=broken space_obstacle=x                                  | copy useless
          data=restoring history=behind                                 | copy useless
          data=restoring history=conflict                               | copy unique
          history=diverged rewind_delay=x                               | wait
          history=diverged rewind_delay=x space_obstacle=x              | wait
          history=diverged rewind_delay=x rewind_obstacle=x             | copy unique
          history=diverged rewind_delay=x request=rebuild               | copy unique
          data=rewinding history=diverged                               | rewind
          data=rewinding history=diverged rewind_delay=x                | wait
          data=rewinding history=diverged rewind_obstacle=x             | copy useless
          data=rewinding history=behind                                 | copy useless
          data=installing                                               | resume
          request=stop-first writable=yes source=unreachable obstacle=x | stop
          request=stop-first writable=yes later_timeline=               | stop
          request=stop-first writable=yes later_timeline=target         | refuse
          request=stop-first writable=yes source=standby                | refuse
          request=rebuild writable=yes later_timeline=                  | refuse
          request=rebuild source=standby                                | refuse
          request=rebuild source=fenced                                 | refuse
          request=rebuild role=standby source=standby history=ahead     | refuse
          request=rebuild data=foreign                                  | refuse
          role=standby history=ahead                                    | refuse
          data=empty                                                    | refuse
          data=damaged                                                  | refuse
          history=contained obstacle=x                                  | refuse
          history=diverged file_obstacle=x                              | refuse
          history=diverged rewind_obstacle=x copy_obstacle=x            | refuse
          history=conflict space_obstacle=x                             | refuse
          """)
  void choosesActionFromFacts(String facts, String expected) throws Exception {
    assertThat(Scripts.run(List.of("bash", "-euc", CHOOSE, "test", facts))).isEqualTo(expected);
  }
}
