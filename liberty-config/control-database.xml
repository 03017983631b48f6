<?xml version="1.0" encoding="UTF-8"?>
<server description="The control database">
  <variable name="failover.db.host" defaultValue="localhost"/>
  <variable name="failover.db.port" defaultValue="5432"/>
  <variable name="failover.db.name" defaultValue="failover"/>
  <variable name="failover.db.user" defaultValue="failover"/>
  <variable name="failover.db.password" defaultValue=""/>
  <variable name="failover.db.owner.user" defaultValue="${failover.db.user}"/>
  <variable name="failover.db.owner.password" defaultValue="${failover.db.password}"/>

  <!-- How many connections one observer has at most. -->
  <variable name="failover.db.connections" defaultValue="20"/>

  <!--
    How often a statement is sent before the server is to keep it ready. A pooler in transaction mode gives each transaction
    another session, where another statement has that name: behind one it has to be 0, never.
  -->
  <variable name="failover.db.prepare.threshold" defaultValue="5"/>

  <!-- As libpq's sslmode and sslrootcert; verify-full wants the file. -->
  <variable name="failover.db.tls" defaultValue="prefer"/>
  <variable name="failover.db.ca.file" defaultValue=""/>

  <library id="postgresql" name="PostgreSQL driver">
    <fileset dir="${server.config.dir}/lib" includes="postgresql.jar"/>
  </library>

  <!--
    Short timeouts: a caller would rather hear at once that the control database is gone than wait for it.
    A connection is validated before it is handed out, so that a restarted database is no error to anybody.
    Whoever has it injected says shareable = false: a shareable connection stays, closed or not, with its thread
    until the thread's work ends, and the supervisors' work never does.
  -->
  <dataSource id="control" jndiName="jdbc/control" isolationLevel="TRANSACTION_READ_COMMITTED" validationTimeout="2s">
    <jdbcDriver libraryRef="postgresql"/>
    <connectionManager minPoolSize="2" maxPoolSize="${failover.db.connections}" connectionTimeout="2s" maxIdleTime="10m"
                       agedTimeout="10m" purgePolicy="EntirePool"/>
    <!--
      read_only_sql_transaction: it failed over, and this is a session with the old server, which has become a standby.
      That answers, so that no validation would ever end it. ControlAddress raises it where the old one still takes writes.
    -->
    <identifyException sqlState="25006" as="StaleConnection"/>
    <properties.postgresql
        serverName="${failover.db.host}"
        portNumber="${failover.db.port}"
        databaseName="${failover.db.name}"
        user="${failover.db.user}"
        password="${failover.db.password}"
        sslMode="${failover.db.tls}"
        sslRootCert="${failover.db.ca.file}"
        connectTimeout="2s"
        loginTimeout="2s"
        socketTimeout="5s"
        tcpKeepAlive="true"
        prepareThreshold="${failover.db.prepare.threshold}"
        applicationName="failover-dashboard"/>
  </dataSource>

  <!-- Each connection is a new one, so that it shows where the address leads now. -->
  <dataSource id="controlUnpooled" jndiName="jdbc/control-unpooled" isolationLevel="TRANSACTION_READ_COMMITTED">
    <jdbcDriver libraryRef="postgresql"/>
    <connectionManager minPoolSize="0" maxPoolSize="2" connectionTimeout="2s" agedTimeout="0"/>
    <properties.postgresql
        serverName="${failover.db.host}"
        portNumber="${failover.db.port}"
        databaseName="${failover.db.name}"
        user="${failover.db.user}"
        password="${failover.db.password}"
        sslMode="${failover.db.tls}"
        sslRootCert="${failover.db.ca.file}"
        connectTimeout="2s"
        loginTimeout="2s"
        socketTimeout="2s"
        prepareThreshold="0"
        applicationName="failover-dashboard-address"/>
  </dataSource>

  <!--
    Makes the tables, and says what the user above may do with them; without an owner given it is that user. Used at the
    start alone, so no connection is kept; what a migration takes depends on how much is stored.
  -->
  <dataSource id="controlOwner" jndiName="jdbc/control-owner" isolationLevel="TRANSACTION_READ_COMMITTED">
    <jdbcDriver libraryRef="postgresql"/>
    <connectionManager minPoolSize="0" maxPoolSize="4" connectionTimeout="2s" maxIdleTime="20s" reapTime="20s"/>
    <properties.postgresql
        serverName="${failover.db.host}"
        portNumber="${failover.db.port}"
        databaseName="${failover.db.name}"
        user="${failover.db.owner.user}"
        password="${failover.db.owner.password}"
        sslMode="${failover.db.tls}"
        sslRootCert="${failover.db.ca.file}"
        connectTimeout="2s"
        loginTimeout="2s"
        socketTimeout="30m"
        tcpKeepAlive="true"
        prepareThreshold="${failover.db.prepare.threshold}"
        applicationName="failover-dashboard-owner"/>
  </dataSource>
</server>
