<?xml version="1.0" encoding="UTF-8"?>
<!-- Liberty merges these into the data sources of control-database.xml. Each of them needs an entry. -->
<server description="Rotating passwords of a group's control database">
  <dataSource id="control">
    <properties.postgresql authenticationPluginClassName="org.failoverdashboard.jdbc.PasswordFilePlugin"/>
  </dataSource>
  <dataSource id="controlReserved">
    <properties.postgresql authenticationPluginClassName="org.failoverdashboard.jdbc.PasswordFilePlugin"/>
  </dataSource>
  <dataSource id="controlUnpooled">
    <properties.postgresql authenticationPluginClassName="org.failoverdashboard.jdbc.PasswordFilePlugin"/>
  </dataSource>
  <dataSource id="controlOwner">
    <properties.postgresql authenticationPluginClassName="org.failoverdashboard.jdbc.PasswordFilePlugin"/>
  </dataSource>
</server>
