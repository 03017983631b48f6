package org.failoverdashboard.common.postgres;

import java.lang.reflect.InvocationHandler;
import java.lang.reflect.InvocationTargetException;
import java.lang.reflect.Method;
import java.lang.reflect.Proxy;
import java.sql.Connection;
import java.sql.SQLException;
import java.util.IdentityHashMap;
import javax.sql.DataSource;
import org.jspecify.annotations.Nullable;

/**
 * Lets consecutive queries of one thread reuse a pooled connection. The pool validates each
 * connection that it lends, which costs as much as a short query.
 *
 * <p>Invariant: a connection has one borrower at a time. It is reused only if it is open, outside a
 * transaction and has unchanged JDBC settings.
 */
public final class ConnectionScope {
  private static final System.Logger LOG = System.getLogger(ConnectionScope.class.getName());
  private static final ScopedValue<ConnectionScope> CURRENT_SCOPE = ScopedValue.newInstance();

  private final IdentityHashMap<DataSource, Connection> idleConnections = new IdentityHashMap<>();

  private ConnectionScope() {}

  /** Wraps a pool so that it takes part in scopes. Outside a scope, it behaves as before. */
  public static DataSource wrap(DataSource pool) {
    return createProxy(
        DataSource.class,
        (_, method, arguments) ->
            CURRENT_SCOPE.isBound() && arguments == null && method.getName().equals("getConnection")
                ? CURRENT_SCOPE.get().borrow(pool)
                : forward(pool, method, arguments));
  }

  /** Runs the task in a scope, and then returns its connections to their pools. */
  public static void run(Runnable task) {
    ConnectionScope scope = new ConnectionScope();
    try {
      ScopedValue.where(CURRENT_SCOPE, scope).run(task);
    } finally {
      scope.idleConnections.values().forEach(ConnectionScope::closeQuietly);
    }
  }

  private Connection borrow(DataSource pool) throws SQLException {
    Connection connection = idleConnections.remove(pool);
    if (connection == null || connection.isClosed()) {
      connection = pool.getConnection();
    }
    return createProxy(Connection.class, new Loan(pool, connection));
  }

  private static void closeQuietly(Connection connection) {
    try {
      connection.close();
    } catch (SQLException e) {
      LOG.log(System.Logger.Level.DEBUG, "Could not close a database connection", e);
    }
  }

  private static <T> T createProxy(Class<T> type, InvocationHandler handler) {
    return type.cast(
        Proxy.newProxyInstance(
            ConnectionScope.class.getClassLoader(), new Class<?>[] {type}, handler));
  }

  private static @Nullable Object forward(
      Object target, Method method, Object @Nullable [] arguments) throws Throwable {
    try {
      return method.invoke(target, arguments);
    } catch (InvocationTargetException failure) {
      throw failure.getTargetException();
    }
  }

  private final class Loan implements InvocationHandler {
    private final DataSource pool;
    private final Connection connection;
    private boolean connectionModified;
    private boolean connectionReturned;

    Loan(DataSource pool, Connection connection) {
      this.pool = pool;
      this.connection = connection;
    }

    @Override
    public @Nullable Object invoke(Object proxy, Method method, Object @Nullable [] arguments)
        throws Throwable {
      if (!method.getName().equals("close")) {
        // This includes setAutoCommit, so the pool cleans up after every transaction.
        connectionModified |= method.getName().startsWith("set");
        return forward(connection, method, arguments);
      }
      if (!connectionReturned) {
        connectionReturned = true;
        boolean inScope = CURRENT_SCOPE.isBound() && CURRENT_SCOPE.get() == ConnectionScope.this;
        if (connectionModified
            || !inScope
            || connection.isClosed()
            || idleConnections.putIfAbsent(pool, connection) != null) {
          connection.close();
        }
      }
      return null;
    }
  }
}
