package org.failoverdashboard.web.ldap;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Map;
import org.failoverdashboard.embedded.CertificateAuthority;
import org.failoverdashboard.embedded.Program;
import org.failoverdashboard.embedded.ProgramSettings;
import org.failoverdashboard.lab.fixture.Directories;
import org.failoverdashboard.regions.api.time.SystemTime;
import org.failoverdashboard.web.Programs;
import org.failoverdashboard.web.access.Browser;

/** The program in a real Liberty, which asks a real LDAP server over TLS. */
final class CompanyProgram implements AutoCloseable {
  private final Program program;
  private final CompanyDirectory people;
  private final Path directory;

  private CompanyProgram(Program program, CompanyDirectory people, Path directory) {
    this.program = program;
    this.people = people;
    this.directory = directory;
  }

  static CompanyProgram start() throws IOException {
    Path directory = Files.createTempDirectory("failover-ldap");
    CertificateAuthority authority = CertificateAuthority.in(directory.resolve("authority"));
    CompanyDirectory people = CompanyDirectory.start(authority.sign("directory", "dns:localhost"));
    Map<String, String> environment = people.environment(authority);
    environment.put("FAILOVER_LDAP_ROLES", "ldap-dba=operator; ldap-team=operator:ordesr");
    environment.put("FAILOVER_UNREAD_SETTINGS", "Unknown setting FAILOVER_NODE_TLS");
    return new CompanyProgram(
        started(directory.resolve("program"), environment), people, directory);
  }

  /** The program alone, which answers. */
  static Program started(Path directory, Map<String, String> environment) {
    ProgramSettings settings = Programs.fresh(directory, environment);
    Program program = Program.start(settings, new SystemTime());
    try {
      program.awaitReady();
      return program;
    } catch (RuntimeException failed) {
      program.kill();
      throw failed;
    }
  }

  Program program() {
    return program;
  }

  CompanyDirectory people() {
    return people;
  }

  Browser browser() {
    return new Browser(program.uri());
  }

  @Override
  public void close() {
    program.kill();
    people.close();
    Directories.delete(directory);
  }
}
