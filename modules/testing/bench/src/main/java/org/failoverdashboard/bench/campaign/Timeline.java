package org.failoverdashboard.bench.campaign;

import com.fasterxml.jackson.databind.JsonNode;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Queue;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.regex.MatchResult;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.failoverdashboard.bench.campaign.Evidence.Fault;
import org.failoverdashboard.bench.campaign.Evidence.Promotion;
import org.failoverdashboard.bench.campaign.Evidence.Write;

/** Merges a round's faults, edits, client records, claims and server logs by time. */
final class Timeline {
  private static final Pattern SERVER_LINE =
      Pattern.compile("(?m)^(\\d{4}-\\S+) ([\\d:.]{12}) UTC (.*)");

  private record Entry(long at, String source, String text) {}

  private final Queue<Entry> entries = new ConcurrentLinkedQueue<>();

  static String time(long millis) {
    return "%02d:%02d:%02d.%03d"
        .formatted(
            millis / 3_600_000 % 24, millis / 60_000 % 60, millis / 1_000 % 60, millis % 1_000);
  }

  void add(long at, String source, String text) {
    entries.add(new Entry(at, source, text));
  }

  void addServerLog(Host node, String log) {
    SERVER_LINE
        .matcher(log)
        .results()
        .filter(line -> !line.group(3).contains("STATEMENT:"))
        .forEach(line -> add(millis(line), node.name(), line.group(3)));
  }

  /** Returns the promotions in a server's log. */
  static Stream<Promotion> promotions(Host node, String log) {
    return SERVER_LINE
        .matcher(log)
        .results()
        .filter(line -> line.group(3).contains("selected new timeline"))
        .map(line -> new Promotion(millis(line), node.name()));
  }

  private static long millis(MatchResult line) {
    return Instant.parse(line.group(1) + "T" + line.group(2) + "Z").toEpochMilli();
  }

  void addEvent(JsonNode event) {
    add(
        Claims.millis(event.path("at")),
        "event",
        event.path("type").asText()
            + " "
            + event.path("reason").asText("")
            + " "
            + event.path("payload"));
  }

  void addEvidence(Evidence evidence) {
    for (Fault fault : evidence.faults()) {
      add(fault.start(), "FAULT", fault.kind() + " of " + fault.hosts());
      add(
          Math.min(fault.end(), evidence.end()),
          "FAULT",
          "end of " + fault.kind() + " of " + fault.hosts());
    }
    evidence
        .edits()
        .forEach(it -> add(it.start(), "EDIT", it + " after " + (it.end() - it.start()) + " ms"));
    evidence.requests().forEach(it -> add(it.start(), "REQUEST", it.toString()));
    evidence.statuses().forEach(it -> add(it.at(), it.instance(), it.state() + ": " + it.detail()));
    evidence.incidents().forEach(it -> add(it.start(), "incident", it.toString()));
    evidence.predictions().forEach(it -> add(it.fault().start(), "prediction", it.statement()));
    evidence
        .notifications()
        .forEach(it -> add(it.at(), "channel", it.state() + " " + it.kind() + ": " + it.summary()));
    evidence
        .outcome()
        .missing()
        .forEach(
            it -> add(it.end(), "LOST", it.node() + " acknowledged rows that the primary lacks"));
    Map<String, Long> lastCommit = new HashMap<>();
    evidence.writes().stream()
        .filter(Write::acknowledged)
        .sorted(Comparator.comparing(Write::end))
        .forEach(write -> {
          String route = write.route() + " commits on " + write.node();
          Long previous = lastCommit.put(route, write.end());
          if (previous == null || write.end() - previous > 1_500) {
            add(
                write.end(),
                "client",
                route + (previous == null ? "" : ", first since " + time(previous)));
          }
        });
  }

  /** Omits a line that repeats the previous one of its source. */
  void write(Path file, List<String> header) {
    List<String> lines = new ArrayList<>(header);
    Map<String, String> previous = new HashMap<>();
    for (Entry entry : entries.stream().sorted(Comparator.comparing(Entry::at)).toList()) {
      String withoutPid = entry.text().replaceFirst("^\\[\\d+]", "");
      if (!withoutPid.equals(previous.put(entry.source(), withoutPid))) {
        lines.add("%s %-8s %s".formatted(time(entry.at()), entry.source(), entry.text()));
      }
    }
    try {
      Files.write(file, lines);
    } catch (IOException failure) {
      throw new UncheckedIOException(failure);
    }
  }
}
