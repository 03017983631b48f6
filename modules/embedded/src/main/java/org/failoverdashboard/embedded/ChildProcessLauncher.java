package org.failoverdashboard.embedded;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Phaser;
import java.util.stream.Stream;

/**
 * Starts every child from one thread that lives as long as the JVM: Linux sends a child its
 * parent-death signal when the <em>thread</em> that forked it ends.
 */
public final class ChildProcessLauncher {
  /** By its path: a service may have none to look for programs. */
  private static final Optional<Path> SETPRIV_PATH =
      Stream.of("/usr/bin/setpriv", "/bin/setpriv")
          .map(Path::of)
          .filter(ChildProcessLauncher::sendsParentDeathSignal)
          .findFirst();

  /** Those who end children in order, and {@link #killAllChildren}, which waits for them. */
  private static final Phaser SHUTDOWN_PHASER = new Phaser(1);

  private static final Set<Process> CHILD_PROCESSES = ConcurrentHashMap.newKeySet();
  private static final ExecutorService LAUNCHER_EXECUTOR =
      Executors.newSingleThreadExecutor(
          Thread.ofPlatform().daemon().name("child-processes").factory());

  static {
    if (SETPRIV_PATH.isEmpty()) {
      killAllOnShutdown();
    }
  }

  private ChildProcessLauncher() {}

  /**
   * Checks for {@code --pdeathsig}, added in util-linux 2.33 and missing in RHEL 8 and Ubuntu
   * 18.04. Searching the binary is faster than running it.
   */
  static boolean sendsParentDeathSignal(Path setpriv) {
    try {
      return Files.isExecutable(setpriv)
          && Files.readString(setpriv, StandardCharsets.ISO_8859_1).contains("--pdeathsig");
    } catch (IOException e) {
      return false;
    }
  }

  static void killAllOnShutdown() {
    Runtime.getRuntime()
        .addShutdownHook(new Thread(ChildProcessLauncher::killAllChildren, "end-child-processes"));
  }

  /** Registers a shutdown hook. No child is killed until it has finished. */
  public static void onShutdown(String name, Runnable close) {
    Runnable shutdownHook =
        () -> {
          try {
            close.run();
          } finally {
            SHUTDOWN_PHASER.arriveAndDeregister();
          }
        };
    SHUTDOWN_PHASER.register();
    try {
      Runtime.getRuntime().addShutdownHook(new Thread(shutdownHook, name));
    } catch (IllegalStateException e) {
      SHUTDOWN_PHASER.arriveAndDeregister();
      throw e;
    }
  }

  /** Starts the command so that it is killed when this JVM ends, as far as the system can. */
  static Process start(ProcessUser user, ProcessBuilder builder) throws IOException {
    List<String> command = new ArrayList<>(user.prefix());
    // After the prefix: a change of user clears the parent-death signal.
    SETPRIV_PATH.ifPresent(
        program -> command.addAll(List.of(program.toString(), "--pdeathsig", "KILL")));
    command.addAll(builder.command());
    builder.command(command);
    try {
      return LAUNCHER_EXECUTOR.submit(() -> registerChild(builder.start())).get();
    } catch (ExecutionException e) {
      throw new IOException("cannot start " + builder.command().getFirst(), e.getCause());
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
      throw new IOException("interrupted while starting " + builder.command().getFirst(), e);
    }
  }

  private static Process registerChild(Process process) {
    CHILD_PROCESSES.add(process);
    process.onExit().thenAccept(CHILD_PROCESSES::remove);
    return process;
  }

  private static void killAllChildren() {
    SHUTDOWN_PHASER.arriveAndAwaitAdvance();
    for (Process child : CHILD_PROCESSES) {
      child.descendants().forEach(ProcessHandle::destroyForcibly);
      child.destroyForcibly();
    }
  }
}
