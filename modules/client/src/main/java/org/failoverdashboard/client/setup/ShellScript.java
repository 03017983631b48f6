package org.failoverdashboard.client.setup;

import org.failoverdashboard.common.text.Resources;

/** Builds a self-contained script for one host. Values only ever appear in quoted assignments. */
final class ShellScript {
  private final StringBuilder variables = new StringBuilder();

  ShellScript set(String name, Object value) {
    variables
        .append(name)
        .append("='")
        .append(value.toString().replace("'", "'\\''"))
        .append("'\n");
    return this;
  }

  String assignments() {
    return variables.toString().strip();
  }

  /**
   * The braces make bash read everything first, so that a broken connection cannot run half of it.
   */
  String render(String program) {
    return "#!/usr/bin/env bash\n{\n"
        + variables
        + resource(program).replace("\n. server.sh\n", "\n" + resource("server.sh") + "\n")
        + "\nmain \"$@\"\n} </dev/null\n";
  }

  static String resource(String name) {
    return Resources.text(ShellScript.class, name).stripTrailing();
  }
}
