package org.failoverdashboard.embedded;

import java.io.IOException;
import java.lang.foreign.Arena;
import java.lang.foreign.FunctionDescriptor;
import java.lang.foreign.Linker;
import java.lang.foreign.MemorySegment;
import java.lang.foreign.ValueLayout;
import java.lang.invoke.MethodHandle;
import java.util.List;
import java.util.Map;

/**
 * Replaces this process with another through execve(2). The process ID is kept, so signals reach
 * the new process and the launcher uses no more memory.
 */
final class ProcessReplacer {
  private ProcessReplacer() {}

  /**
   * Returns only when it fails.
   *
   * @param command begins with the path of a program
   */
  static void exec(List<String> command, Map<String, String> environment) throws IOException {
    Linker linker = Linker.nativeLinker();
    MethodHandle execve =
        linker.downcallHandle(
            linker.defaultLookup().findOrThrow("execve"),
            FunctionDescriptor.of(
                ValueLayout.JAVA_INT,
                ValueLayout.ADDRESS,
                ValueLayout.ADDRESS,
                ValueLayout.ADDRESS));
    List<String> environmentEntries =
        environment.entrySet().stream()
            .map(variable -> variable.getKey() + "=" + variable.getValue())
            .toList();
    try (Arena arena = Arena.ofConfined()) {
      int returnCode =
          (int)
              execve.invokeExact(
                  arena.allocateFrom(command.getFirst()),
                  toCStringArray(arena, command),
                  toCStringArray(arena, environmentEntries));
      throw new IOException("cannot run " + command.getFirst() + " (" + returnCode + ")");
    } catch (IOException | RuntimeException | Error e) {
      throw e;
    } catch (Throwable e) {
      throw new IllegalStateException("execve(2) cannot be called", e);
    }
  }

  /** As C has them: an array of pointers that ends with null. */
  private static MemorySegment toCStringArray(Arena arena, List<String> values) {
    MemorySegment pointerArray = arena.allocate(ValueLayout.ADDRESS, values.size() + 1L);
    for (int i = 0; i < values.size(); i++) {
      pointerArray.setAtIndex(ValueLayout.ADDRESS, i, arena.allocateFrom(values.get(i)));
    }
    return pointerArray;
  }
}
