package org.failoverdashboard.failover.internal.hosts;

import jakarta.enterprise.context.Dependent;
import jakarta.enterprise.inject.Produces;
import jakarta.inject.Singleton;
import java.nio.file.Path;
import java.util.Optional;
import org.failoverdashboard.common.settings.Setting;
import org.failoverdashboard.common.time.Time;

/** Chooses how hosts are reached. */
@Dependent
final class HostBeans {

  /** {@code FAILOVER_LAB_CONTROL} is set only for an instance that a lab starts. */
  @Produces
  @Singleton
  static HostScript hostScript(
      HostAccessStore store,
      @Setting.Value(Setting.LAB_CONTROL) Optional<String> labControlFile,
      Time time) {
    HostScript ssh = new SshHostScript(store, time);
    return labControlFile
        .<HostScript>map(
            file -> new LabHostScript(Path.of(file).resolveSibling("hosts"), ssh, time))
        .orElse(ssh);
  }
}
