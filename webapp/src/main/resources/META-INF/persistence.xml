<?xml version="1.0" encoding="UTF-8"?>
<persistence xmlns="https://jakarta.ee/xml/ns/persistence"
             xmlns:xsi="http://www.w3.org/2001/XMLSchema-instance"
             xsi:schemaLocation="https://jakarta.ee/xml/ns/persistence https://jakarta.ee/xml/ns/persistence/persistence_3_2.xsd"
             version="3.2">
  <persistence-unit name="control" transaction-type="JTA">
    <provider>org.failoverdashboard.web.start.BackgroundHibernate</provider>
    <jta-data-source>jdbc/control</jta-data-source>
    <!-- Every entity by name: none is discovered in the modules' jars. -->
    <class>org.failoverdashboard.regions.internal.RegionEntity</class>
    <class>org.failoverdashboard.regions.internal.ClusterEntity</class>
    <class>org.failoverdashboard.regions.internal.NodeEntity</class>
    <class>org.failoverdashboard.regions.internal.SuspensionColumns</class>
    <class>org.failoverdashboard.access.internal.UserEntity</class>
    <class>org.failoverdashboard.access.internal.ApiKeyEntity</class>
    <class>org.failoverdashboard.access.internal.sessions.SigningKeyEntity</class>
    <class>org.failoverdashboard.access.internal.sessions.SessionEntity</class>
    <class>org.failoverdashboard.access.internal.sessions.ProviderSessionEntity</class>
    <class>org.failoverdashboard.access.internal.sessions.RefreshTokenEntity</class>
    <exclude-unlisted-classes>true</exclude-unlisted-classes>
    <properties>
      <!-- The bytecode enhancer overflows the stack in Liberty's class loader, and would come after the entities were loaded. -->
      <property name="hibernate.enhancer.enableDirtyTracking" value="false"/>
      <property name="hibernate.enhancer.enableLazyInitialization" value="false"/>
      <property name="hibernate.transaction.jta.platform"
                value="org.hibernate.engine.transaction.jta.platform.internal.WebSphereLibertyJtaPlatform"/>
      <!-- The unit must come up while the control database is down. -->
      <property name="hibernate.boot.allow_jdbc_metadata_access" value="false"/>
      <property name="hibernate.dialect" value="org.hibernate.dialect.PostgreSQLDialect"/>
      <!-- Flyway alone makes and changes tables. -->
      <property name="jakarta.persistence.schema-generation.database.action" value="none"/>
    </properties>
  </persistence-unit>
</persistence>
