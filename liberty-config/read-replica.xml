<?xml version="1.0" encoding="UTF-8"?>
<server description="A read replica of the control database: charts, reports and audit are read from it while its lag is low">
  <!-- Empty if there is no replica. -->
  <variable name="failover.replica.host" defaultValue=""/>
  <variable name="failover.replica.port" defaultValue="5432"/>
  <variable name="failover.replica.user" defaultValue="${failover.db.user}"/>
  <variable name="failover.replica.password" defaultValue="${failover.db.password}"/>

  <dataSource id="replica" jndiName="jdbc/replica" isolationLevel="TRANSACTION_READ_COMMITTED" validationTimeout="2s"
              type="javax.sql.ConnectionPoolDataSource" jdbcDriverRef="controlDriver">
    <connectionManager minPoolSize="0" maxPoolSize="10" connectionTimeout="2s" maxIdleTime="10m" purgePolicy="EntirePool"/>
    <properties.postgresql
        serverName="${failover.replica.host}"
        portNumber="${failover.replica.port}"
        databaseName="${failover.db.name}"
        user="${failover.replica.user}"
        password="${failover.replica.password}"
        sslMode="${failover.db.tls}"
        sslRootCert="${failover.db.ca.file}"
        connectTimeout="2s"
        loginTimeout="2s"
        socketTimeout="5s"
        tcpKeepAlive="true"
        readOnly="true"
        prepareThreshold="${failover.db.prepare.threshold}"
        applicationName="failover-dashboard-reports"/>
  </dataSource>
</server>
