package org.failoverdashboard.monitoring.internal;

import com.fasterxml.jackson.databind.ObjectMapper;
import com.fasterxml.jackson.databind.json.JsonMapper;
import com.fasterxml.jackson.datatype.jsr310.JavaTimeModule;
import jakarta.enterprise.inject.Produces;
import jakarta.inject.Inject;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import org.failoverdashboard.common.GroupStatus;
import org.failoverdashboard.common.SingletonBean;
import org.failoverdashboard.common.settings.Setting;
import org.failoverdashboard.common.tasks.PeriodicTask;
import org.failoverdashboard.common.time.Time;
import org.failoverdashboard.monitoring.api.sharing.GroupMonitor;

/**
 * Reads the status that the launcher writes twice a second, so that it is available without the
 * control database. A task reads it, so that a hanging disk blocks no caller.
 */
@SingletonBean
final class GroupStatusFile implements GroupMonitor {
  private static final Duration MAX_AGE = Duration.ofSeconds(15);
  private static final ObjectMapper MAPPER =
      JsonMapper.builder().addModule(new JavaTimeModule()).build();

  private final Optional<Path> file;
  private final Time time;
  private volatile Optional<GroupStatus> latest = Optional.empty();

  @Inject
  GroupStatusFile(@Setting.Value(Setting.GROUP_STATUS) Optional<String> file, Time time) {
    this.file = file.map(Path::of);
    this.time = time;
  }

  @Produces
  List<PeriodicTask> tasks() {
    return file.stream()
        .map(path ->
            new PeriodicTask("read-group-status", Duration.ofMillis(500), () -> read(path))
                .atStartup())
        .toList();
  }

  @Override
  public Optional<GroupStatus> status() {
    return file.map(_ -> latest.filter(this::isCurrent).orElseGet(this::unknown));
  }

  void read(Path path) {
    try {
      latest = Optional.ofNullable(MAPPER.readValue(Files.readString(path), GroupStatus.class));
    } catch (IOException _) {
      latest = Optional.empty();
    }
  }

  /** An old status lies in the future after the clock was set back. */
  private boolean isCurrent(GroupStatus status) {
    return Duration.between(status.observedAt(), time.now()).abs().compareTo(MAX_AGE) < 0;
  }

  private GroupStatus unknown() {
    return new GroupStatus(
        time.now(),
        false,
        "Unknown: this member has stopped reporting on the group. Check its disk space and its log.",
        List.of(),
        0,
        0,
        List.of(),
        false);
  }
}
