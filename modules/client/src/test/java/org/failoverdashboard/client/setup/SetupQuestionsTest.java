package org.failoverdashboard.client.setup;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.io.InputStream;
import java.io.OutputStream;
import java.io.PrintStream;
import org.failoverdashboard.client.Terminal;
import org.failoverdashboard.client.setup.SetupOptions.Durability;
import org.failoverdashboard.regions.api.policy.NoStandbyAction;
import org.junit.jupiter.api.Test;

class SetupQuestionsTest {
  private final SetupOptions options = new SetupOptions();
  private final PrintStream output = new PrintStream(OutputStream.nullOutputStream(), true, UTF_8);
  private final SetupQuestions questions =
      new SetupQuestions(
          options, new Terminal(InputStream.nullInputStream(), output, output, false), false);

  @Test
  void regionGoalNeedsChoiceWithOnlyOneOtherRegion() {
    assertThat(questions.askNoStandbyAction(Durability.REGION, 3, 3)).isNull();
    assertThat(questions.askNoStandbyAction(Durability.NODE, 3, 2)).isNull();
    assertThatThrownBy(() -> questions.askNoStandbyAction(Durability.REGION, 3, 2))
        .hasMessageContaining("--on-no-standby");

    options.onNoStandby = NoStandbyAction.CONTINUE;

    assertThat(questions.askNoStandbyAction(Durability.REGION, 3, 2))
        .isEqualTo(NoStandbyAction.CONTINUE);
    assertThatThrownBy(() -> questions.askNoStandbyAction(Durability.REGION, 3, 1))
        .hasMessageContaining("--durability node");
  }
}
