package org.failoverdashboard.embedded;

import java.lang.foreign.FunctionDescriptor;
import java.lang.foreign.Linker;
import java.lang.foreign.ValueLayout;
import java.lang.invoke.MethodHandle;

/** POSIX signals sent through kill(2). Java itself can send only TERM and KILL. */
public enum Signal {
  INT(2, 2),
  QUIT(3, 3),
  TERM(15, 15),
  STOP(19, 17),
  CONT(18, 19);

  /** Calling it directly takes microseconds; a shell's {@code kill} is two processes to start. */
  private static final MethodHandle KILL_FUNCTION =
      Linker.nativeLinker()
          .downcallHandle(
              Linker.nativeLinker().defaultLookup().findOrThrow("kill"),
              FunctionDescriptor.of(
                  ValueLayout.JAVA_INT, ValueLayout.JAVA_INT, ValueLayout.JAVA_INT));

  private static final boolean ON_MAC = Platform.os().equals("darwin");

  private final int linuxNumber;
  private final int macNumber;

  Signal(int linuxNumber, int macNumber) {
    this.linuxNumber = linuxNumber;
    this.macNumber = macNumber;
  }

  /** Sends it to the process; nothing happens where that has ended. */
  public void sendTo(ProcessHandle process) {
    if (!process.isAlive()) {
      return;
    }
    try {
      int returnCode =
          (int)
              KILL_FUNCTION.invokeExact(
                  Math.toIntExact(process.pid()), ON_MAC ? macNumber : linuxNumber);
      if (returnCode != 0 && process.isAlive()) {
        throw new IllegalStateException(
            "Cannot send signal " + this + " to process " + process.pid());
      }
    } catch (RuntimeException | Error e) {
      throw e;
    } catch (Throwable e) {
      throw new IllegalStateException("kill(2) cannot be called", e);
    }
  }
}
