package org.failoverdashboard.web.fleet;

import static org.assertj.core.api.Assertions.assertThat;

import com.sun.jdi.Bootstrap;
import com.sun.jdi.VMDisconnectedException;
import com.sun.jdi.VirtualMachine;
import com.sun.jdi.connect.AttachingConnector;
import com.sun.jdi.connect.IllegalConnectorArgumentsException;
import com.sun.jdi.request.EventRequest;
import java.io.IOException;
import org.failoverdashboard.fixtures.Eventually;

/**
 * Stops each thread of an instance that enters a method, with a breakpoint. A virtual thread then
 * pins its carrier.
 */
final class ThreadSuspender implements AutoCloseable {
  private final VirtualMachine jvm;

  ThreadSuspender(FleetInstance instance, Class<?> type, String method)
      throws IOException, IllegalConnectorArgumentsException {
    // Checked first, because a debugger that stays attached would block the next test.
    assertThat(type).hasDeclaredMethods(method);
    AttachingConnector connector =
        Bootstrap.virtualMachineManager().attachingConnectors().stream()
            .filter(candidate -> candidate.name().equals("com.sun.jdi.SocketAttach"))
            .findFirst()
            .orElseThrow();
    var arguments = connector.defaultArguments();
    arguments.get("hostname").setValue("127.0.0.1");
    arguments.get("port").setValue(Integer.toString(instance.debugPort()));
    jvm = connector.attach(arguments);
    EventRequest breakpoint =
        jvm.eventRequestManager()
            .createBreakpointRequest(
                jvm.classesByName(type.getName())
                    .getFirst()
                    .methodsByName(method)
                    .getFirst()
                    .location());
    breakpoint.setSuspendPolicy(EventRequest.SUSPEND_EVENT_THREAD);
    breakpoint.enable();
  }

  /** Waits until one more thread has stopped. */
  void awaitThread() throws InterruptedException {
    assertThat(jvm.eventQueue().remove(Eventually.TIMEOUT.toMillis()))
        .as("a thread at the breakpoint")
        .isNotNull();
  }

  @Override
  public void close() {
    try {
      jvm.dispose();
    } catch (VMDisconnectedException exited) {
      // No thread is left to resume.
    }
  }
}
