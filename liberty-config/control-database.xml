<?xml version="1.0" encoding="UTF-8"?>
<server description="The control database">
  <variable name="failover.db.host" defaultValue="localhost"/>
  <variable name="failover.db.port" defaultValue="5432"/>
  <variable name="failover.db.name" defaultValue="failover"/>
  <variable name="failover.db.user" defaultValue="failover"/>
  <variable name="failover.db.password" defaultValue=""/>
  <variable name="failover.db.owner.user" defaultValue="${failover.db.user}"/>
  <variable name="failover.db.owner.password" defaultValue="${failover.db.password}"/>

  <!-- The launcher sets these for a host list (ControlDatabaseHosts). All timeouts apply to each host. -->
  <variable name="control.db.servers" defaultValue="${failover.db.host}"/>
  <variable name="control.db.last.port" defaultValue="${failover.db.port}"/>
  <variable name="control.db.server.type" defaultValue="any"/>
  <variable name="control.db.login.timeout" defaultValue="2s"/>

  <!-- The maximum number of connections per instance. -->
  <variable name="failover.db.connections" defaultValue="20"/>

  <!--
    The number of executions before a statement is prepared on the server. Set it to 0 (never) behind a pooler in
    transaction mode, where statement names would collide between sessions.
  -->
  <variable name="failover.db.prepare.threshold" defaultValue="5"/>

  <!-- Like libpq's sslmode and sslrootcert. verify-full requires the file. -->
  <variable name="failover.db.tls" defaultValue="prefer"/>
  <variable name="failover.db.ca.file" defaultValue=""/>

  <library id="postgresql" name="PostgreSQL driver">
    <fileset dir="${server.config.dir}/lib" includes="postgresql.jar failover-jdbc.jar"/>
  </library>
  <jdbcDriver id="controlDriver" libraryRef="postgresql"
              javax.sql.ConnectionPoolDataSource="org.failoverdashboard.jdbc.MultiHostDataSource"/>

  <!--
    Timeouts are short so that callers fail fast when the control database is unavailable. Connections are validated before
    use, except as RecentUseValidation describes. Inject this with shareable = false: a shareable connection stays bound to
    its thread until the thread's work ends, and supervisor threads never end. The statement cache holds all periodic
    queries; with the default of 10 they evict each other.
  -->
  <dataSource id="control" jndiName="jdbc/control" isolationLevel="TRANSACTION_READ_COMMITTED" validationTimeout="2s"
              statementCacheSize="100"
              type="javax.sql.ConnectionPoolDataSource" jdbcDriverRef="controlDriver">
    <connectionManager minPoolSize="2" maxPoolSize="${failover.db.connections}" connectionTimeout="2s" maxIdleTime="10m"
                       agedTimeout="10m" purgePolicy="EntirePool"/>
    <!--
      read_only_sql_transaction: the control database failed over, and this connection leads to the former primary, now a
      standby. Validation would not detect that. The application raises the same state if the former primary still accepts
      writes.
    -->
    <identifyException sqlState="25006" as="StaleConnection"/>
    <properties.postgresql
        serverName="${control.db.servers}"
        portNumber="${control.db.last.port}"
        targetServerType="${control.db.server.type}"
        databaseName="${failover.db.name}"
        user="${failover.db.user}"
        password="${failover.db.password}"
        sslMode="${failover.db.tls}"
        sslRootCert="${failover.db.ca.file}"
        connectTimeout="2s"
        loginTimeout="${control.db.login.timeout}"
        socketTimeout="5s"
        tcpKeepAlive="true"
        prepareThreshold="${failover.db.prepare.threshold}"
        applicationName="failover-dashboard"/>
  </dataSource>

  <!-- One connection for the leader lease and five for StatementBatcher, which pages and reports cannot use up. -->
  <dataSource id="controlReserved" jndiName="jdbc/control-reserved" isolationLevel="TRANSACTION_READ_COMMITTED"
              validationTimeout="2s" statementCacheSize="100"
              type="javax.sql.ConnectionPoolDataSource" jdbcDriverRef="controlDriver">
    <connectionManager minPoolSize="2" maxPoolSize="6" connectionTimeout="2s" maxIdleTime="10m"
                       agedTimeout="10m" purgePolicy="EntirePool"/>
    <identifyException sqlState="25006" as="StaleConnection"/>
    <properties.postgresql
        serverName="${control.db.servers}"
        portNumber="${control.db.last.port}"
        targetServerType="${control.db.server.type}"
        databaseName="${failover.db.name}"
        user="${failover.db.user}"
        password="${failover.db.password}"
        sslMode="${failover.db.tls}"
        sslRootCert="${failover.db.ca.file}"
        connectTimeout="2s"
        loginTimeout="${control.db.login.timeout}"
        socketTimeout="5s"
        tcpKeepAlive="true"
        prepareThreshold="${failover.db.prepare.threshold}"
        applicationName="failover-dashboard"/>
  </dataSource>

  <!-- Always opens a new connection, to find the server that the address is currently routed to. -->
  <dataSource id="controlUnpooled" jndiName="jdbc/control-unpooled" isolationLevel="TRANSACTION_READ_COMMITTED"
              type="javax.sql.ConnectionPoolDataSource" jdbcDriverRef="controlDriver">
    <connectionManager minPoolSize="0" maxPoolSize="2" connectionTimeout="2s" agedTimeout="0"/>
    <properties.postgresql
        serverName="${control.db.servers}"
        portNumber="${control.db.last.port}"
        targetServerType="${control.db.server.type}"
        databaseName="${failover.db.name}"
        user="${failover.db.user}"
        password="${failover.db.password}"
        sslMode="${failover.db.tls}"
        sslRootCert="${failover.db.ca.file}"
        connectTimeout="2s"
        loginTimeout="${control.db.login.timeout}"
        socketTimeout="2s"
        prepareThreshold="0"
        applicationName="failover-dashboard-address"/>
  </dataSource>

  <!--
    Runs migrations and grants privileges to the application user; defaults to that user. It is used only at startup, so no
    connection is kept. Migration time depends on the amount of data.
  -->
  <dataSource id="controlOwner" jndiName="jdbc/control-owner" isolationLevel="TRANSACTION_READ_COMMITTED"
              type="javax.sql.ConnectionPoolDataSource" jdbcDriverRef="controlDriver">
    <connectionManager minPoolSize="0" maxPoolSize="4" connectionTimeout="2s" maxIdleTime="20s" reapTime="20s"/>
    <properties.postgresql
        serverName="${control.db.servers}"
        portNumber="${control.db.last.port}"
        targetServerType="${control.db.server.type}"
        databaseName="${failover.db.name}"
        user="${failover.db.owner.user}"
        password="${failover.db.owner.password}"
        sslMode="${failover.db.tls}"
        sslRootCert="${failover.db.ca.file}"
        connectTimeout="2s"
        loginTimeout="${control.db.login.timeout}"
        socketTimeout="30m"
        tcpKeepAlive="true"
        prepareThreshold="${failover.db.prepare.threshold}"
        applicationName="failover-dashboard-owner"/>
  </dataSource>
</server>
