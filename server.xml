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
    <feature>mpMetrics-5.1</feature>
  </featureManager>

  <!--
    Nothing reloads in a running server, what runs is what was started; but for what the console changes, which says so
    further down. Liberty takes the later one of a default and a value.
  -->
  <variable name="config.trigger" defaultValue="disabled"/>

  <include location="liberty-config/http.xml"/>
  <include location="liberty-config/tls.xml"/>
  <include location="liberty-config/control-database.xml"/>
  <include location="liberty-config/read-replica.xml"/>
  <include location="liberty-config/logging.xml"/>
  <include location="liberty-config/microprofile.xml"/>
  <!-- Where ./failover puts liberty-config/admin-center.xml when FAILOVER_ADMIN_CENTER_PASSWORD switches the console on. -->
  <include location="${server.output.dir}/admin-center.xml" optional="true"/>
  <!-- The administrator's own file, by a link to their directory: it has the last word (docs/console.md). -->
  <include location="${server.output.dir}/conf/server.xml" optional="true"/>

  <!-- Beans are found in the archives that ask for it by a beans.xml: scanning all libraries costs seconds at start. -->
  <cdi enableImplicitBeanArchives="false"/>

  <!--
    A timer whose call has failed twice, as it may while the control database is away, would rest for five minutes: and with it
    orders, rejoins and failovers that are to be carried on (Liberty's manual, "Configuring Enterprise JavaBeans timer service").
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
