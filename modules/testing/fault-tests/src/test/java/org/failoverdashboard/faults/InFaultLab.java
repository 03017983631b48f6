package org.failoverdashboard.faults;

import java.lang.annotation.ElementType;
import java.lang.annotation.Retention;
import java.lang.annotation.RetentionPolicy;
import java.lang.annotation.Target;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.extension.ExtendWith;

/**
 * Injects a shared {@link FaultLab} with three nodes and three instances. It is repaired and
 * verified after each test.
 */
@Retention(RetentionPolicy.RUNTIME)
@Target(ElementType.TYPE)
@ExtendWith(SharedLabs.class)
@Timeout(240)
@interface InFaultLab {
  /** Whether a commit waits for one standby. */
  boolean synchronous() default true;
}
