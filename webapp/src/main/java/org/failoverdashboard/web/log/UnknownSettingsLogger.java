package org.failoverdashboard.web.log;

import jakarta.enterprise.context.ApplicationScoped;
import jakarta.enterprise.event.Observes;
import jakarta.enterprise.event.Startup;
import jakarta.inject.Inject;
import java.lang.System.Logger;
import java.lang.System.Logger.Level;
import java.util.Optional;
import org.failoverdashboard.common.settings.Setting;

/** Logs the unknown settings, such as misspelled names, that the launcher found. */
@ApplicationScoped
class UnknownSettingsLogger {
  private static final Logger LOG = System.getLogger(UnknownSettingsLogger.class.getName());

  /** A sentence a line. */
  @Inject
  @Setting.Value(Setting.UNREAD_SETTINGS)
  private Optional<String> warnings;

  void onStartup(@Observes Startup startup) {
    warnings.stream().flatMap(String::lines).forEach(warning -> LOG.log(Level.WARNING, warning));
  }
}
