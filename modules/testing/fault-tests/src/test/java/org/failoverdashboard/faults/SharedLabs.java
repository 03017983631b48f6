package org.failoverdashboard.faults;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.sql.SQLException;
import org.failoverdashboard.embedded.BinaryCache;
import org.junit.jupiter.api.extension.AfterAllCallback;
import org.junit.jupiter.api.extension.AfterEachCallback;
import org.junit.jupiter.api.extension.ExtensionContext;
import org.junit.jupiter.api.extension.ExtensionContext.Namespace;
import org.junit.jupiter.api.extension.ExtensionContext.Store;
import org.junit.jupiter.api.extension.ParameterContext;
import org.junit.jupiter.api.extension.ParameterResolver;

/** Shares one lab among the tests of a class, and replaces it if it cannot be repaired. */
final class SharedLabs implements ParameterResolver, AfterEachCallback, AfterAllCallback {
  private static final Namespace NAMESPACE = Namespace.create(SharedLabs.class);

  /** A lab and the directory that is its own. */
  private record Kept(FaultLab lab, Path directory) implements AutoCloseable {
    static Kept start(boolean synchronous) {
      try {
        Path directory = Files.createTempDirectory("faults");
        FaultLab.Plan plan = synchronous ? FaultLab.plan() : FaultLab.plan().asynchronous();
        return new Kept(plan.start(directory), directory);
      } catch (SQLException failure) {
        throw new IllegalStateException(failure);
      } catch (IOException failure) {
        throw new UncheckedIOException(failure);
      }
    }

    @Override
    public void close() throws IOException {
      lab.close();
      BinaryCache.deleteTree(directory);
    }
  }

  @Override
  public boolean supportsParameter(ParameterContext parameter, ExtensionContext context) {
    return parameter.getParameter().getType() == FaultLab.class;
  }

  @Override
  public Object resolveParameter(ParameterContext parameter, ExtensionContext context) {
    boolean synchronous = isSynchronous(context);
    return store(context).computeIfAbsent(synchronous, Kept::start, Kept.class).lab();
  }

  @Override
  public void afterEach(ExtensionContext context) throws Exception {
    Kept kept = store(context).get(isSynchronous(context), Kept.class);
    if (kept == null) {
      return;
    }
    try {
      kept.lab().restoreAndVerify();
    } catch (SQLException | RuntimeException | AssertionError failure) {
      store(context).remove(isSynchronous(context));
      kept.close();
      throw failure;
    }
  }

  @Override
  public void afterAll(ExtensionContext context) throws IOException {
    Kept kept = store(context).remove(isSynchronous(context), Kept.class);
    if (kept != null) {
      kept.close();
    }
  }

  private static boolean isSynchronous(ExtensionContext context) {
    return context.getRequiredTestClass().getAnnotation(InFaultLab.class).synchronous();
  }

  private static Store store(ExtensionContext context) {
    return context.getRoot().getStore(NAMESPACE);
  }
}
