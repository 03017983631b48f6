package org.failoverdashboard.core.plan;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.InstanceOfAssertFactories.type;

/** Asserts how a failover or switchover has ended. */
final class Results {
  private Results() {}

  static void assertCompleted(FailoverResult result) {
    assertThat(result).isInstanceOf(FailoverResult.Completed.class);
  }

  static FailoverResult.Abandoned abandoned(FailoverResult result) {
    return assertThat(result).asInstanceOf(type(FailoverResult.Abandoned.class)).actual();
  }

  static FailoverResult.Suspended suspended(FailoverResult result) {
    return assertThat(result).asInstanceOf(type(FailoverResult.Suspended.class)).actual();
  }
}
