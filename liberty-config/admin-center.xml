<?xml version="1.0" encoding="UTF-8"?>
<!--
  Liberty's console at https://host:9443/adminCenter (docs/reference/configuration.md). FAILOVER_ADMIN_CENTER_PASSWORD enables it and sets
  the password of the user admin-center. It adds seconds to startup. It does not throttle failed sign-ins, so it has a
  dedicated user.
-->
<server description="Admin Center">
  <featureManager>
    <feature>adminCenter-1.0</feature>
  </featureManager>

  <variable name="failover.admin.center.password" defaultValue=""/>

  <basicRegistry id="server">
    <user name="admin-center" password="${failover.admin.center.password}"/>
  </basicRegistry>
  <administrator-role>
    <user>admin-center</user>
  </administrator-role>

  <!-- The console can write only to the administrator's directory. Changes apply after one second. -->
  <remoteFileAccess>
    <writeDir>${server.output.dir}/conf</writeDir>
  </remoteFileAccess>
  <variable name="config.trigger" value="polled"/>
</server>
