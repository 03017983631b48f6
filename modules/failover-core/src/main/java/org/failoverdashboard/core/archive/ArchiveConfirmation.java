package org.failoverdashboard.core.archive;

import java.util.Optional;
import java.util.regex.Pattern;
import org.failoverdashboard.common.postgres.Lsn;

/** A report from rejoin.sh that a former primary has archived its timeline up to a position. */
public record ArchiveConfirmation(int timeline, Lsn before) {
  private static final Pattern CONFIRMATION_PATTERN =
      Pattern.compile(
          "rejoin: the WAL segments of timeline (\\d{1,9}) before ([0-9A-F]{1,8}/[0-9A-F]{1,8}) are archived");

  public static Optional<ArchiveConfirmation> find(String output) {
    return CONFIRMATION_PATTERN
        .matcher(output)
        .results()
        .findFirst()
        .map(line ->
            new ArchiveConfirmation(Integer.parseInt(line.group(1)), Lsn.parse(line.group(2))));
  }
}
