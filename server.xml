<?xml version="1.0" encoding="UTF-8"?>
<!-- The server that runs the one web application. Every ${failover.x} is set by the environment variable FAILOVER_X. -->
<server description="Failover Dashboard">

  <featureManager>
    <feature>faces-4.1</feature>
    <feature>restfulWS-4.0</feature>
    <feature>websocket-2.2</feature>
    <feature>persistenceContainer-3.2</feature>
    <feature>enterpriseBeansLite-4.0</feature>
    <feature>concurrent-3.1</feature>
    <feature>appSecurity-6.0</feature>
    <feature>jdbc-4.3</feature>
    <feature>jndi-1.0</feature>
    <feature>mail-2.1</feature>
    <feature>cdi-4.1</feature>
    <feature>mpConfig-3.1</feature>
    <feature>mpHealth-4.0</feature>
    <feature>mpJwt-2.1</feature>
    <feature>jwt-1.0</feature>
    <feature>mpMetrics-5.1</feature>
  </featureManager>

  <!-- Configuration is not reloaded at runtime, unless the Admin Center include below overrides this default. -->
  <variable name="config.trigger" defaultValue="disabled"/>

  <include location="liberty-config/http.xml"/>
  <include location="liberty-config/tls.xml"/>
  <include location="liberty-config/control-database.xml"/>
  <include location="liberty-config/read-replica.xml"/>
  <include location="liberty-config/logging.xml"/>
  <include location="liberty-config/microprofile.xml"/>
  <!-- The launcher copies liberty-config/admin-center.xml here when FAILOVER_ADMIN_CENTER_PASSWORD is set. -->
  <include location="${server.output.dir}/admin-center.xml" optional="true"/>
  <!-- The launcher copies liberty-config/password-file.xml here on a member of a group. -->
  <include location="${server.output.dir}/password-file.xml" optional="true"/>
  <!-- A link to the administrator's own file, which overrides the files above (docs/reference/configuration.md). -->
  <include location="${server.output.dir}/conf/server.xml" optional="true"/>

  <!-- Scan only archives with a beans.xml. Scanning all libraries adds seconds to startup. -->
  <cdi enableImplicitBeanArchives="false"/>

  <!--
    By default a timer that fails twice pauses for five minutes. After a control database outage, that would delay
    operations, rejoins and resumed failovers (Liberty manual, "Configuring Enterprise JavaBeans timer service").
  -->
  <ejbContainer>
    <timerService nonPersistentRetryInterval="1s"/>
  </ejbContainer>

  <config updateTrigger="${config.trigger}" monitorInterval="1s"/>
  <applicationMonitor updateTrigger="disabled" dropinsEnabled="false"/>
  <applicationManager startTimeout="3m" stopTimeout="20s"/>

  <application id="failover" name="failover" type="war" location="failover.war" context-root="/">
    <classloader commonLibraryRef="postgresql"/>
  </application>
</server>
