package org.failoverdashboard.core.archive;

import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import org.failoverdashboard.common.PreviewDigest;
import org.failoverdashboard.core.api.ActionPreview;

/**
 * The WAL files of an ended timeline that may be missing from the archive.
 *
 * @param end the first segment after the gap
 * @param oldestRetained the timeline's oldest segment that the current primary has
 * @param method how the current primary can archive them
 */
public record ArchiveGap(
    ArchivePosition start,
    long end,
    WalFileNames names,
    long oldestRetained,
    BackfillMethod method) {
  boolean isEmpty() {
    return start.segment() >= end && !start.historyPending();
  }

  ArchiveGap withRange(ArchivePosition newStart, long newEnd) {
    return new ArchiveGap(newStart, newEnd, names, oldestRetained, method);
  }

  String fileName(long segment) {
    return names.name(start.timeline(), segment);
  }

  /** Returns the part that the current primary can archive. History files are never removed. */
  public Optional<ArchiveGap> repairable() {
    return Optional.of(withRange(start.advanceTo(oldestRetained, false), end))
        .filter(part -> method != BackfillMethod.NONE && !part.isEmpty());
  }

  /** Returns the part that the current primary cannot archive. */
  public Optional<ArchiveGap> unrepairable() {
    return method == BackfillMethod.NONE
        ? Optional.of(this)
        : Optional.of(
                withRange(start.advanceTo(start.segment(), true), Math.min(end, oldestRetained)))
            .filter(part -> !part.isEmpty());
  }

  /** Lists the gaps to dismiss. The digest omits their start, which advances during a repair. */
  public static ActionPreview previewDismissal(List<ArchiveGap> gaps) {
    return new ActionPreview(
        gaps.isEmpty()
            ? "The archive has no known gap."
            : "These files may be missing: %s."
                .formatted(String.join("; ", gaps.stream().map(ArchiveGap::files).toList())),
        PreviewDigest.of(gaps.stream().map(gap -> gap.fileName(gap.end())).toList()));
  }

  /** Names the files, with a range for several segments. */
  public String files() {
    List<String> descriptionParts = new ArrayList<>();
    if (start.historyPending()) {
      descriptionParts.add(WalFileNames.history(start.timeline()));
    }
    long count = end - start.segment();
    if (count == 1) {
      descriptionParts.add(fileName(start.segment()));
    } else if (count > 1) {
      descriptionParts.add(
          "%s to %s (%d segments)".formatted(fileName(start.segment()), fileName(end - 1), count));
    }
    return String.join(" and ", descriptionParts);
  }
}
