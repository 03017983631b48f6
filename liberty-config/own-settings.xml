<?xml version="1.0" encoding="UTF-8"?>
<!--
  Your settings. This file overrides all other configuration and is kept on upgrade. docs/reference/configuration.md lists which changes
  need a restart. Each FAILOVER_X in docs/reference/configuration.md is the variable failover.x here.
-->
<server description="Own settings">
  <!-- The minimum level logged to standard output: INFO, AUDIT, WARNING, ERROR, OFF. -->
  <!-- <variable name="failover.log.level" value="INFO"/> -->
</server>
