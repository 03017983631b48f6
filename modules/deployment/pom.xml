<?xml version="1.0" encoding="UTF-8"?>
<project xmlns="http://maven.apache.org/POM/4.0.0"
         xmlns:xsi="http://www.w3.org/2001/XMLSchema-instance"
         xsi:schemaLocation="http://maven.apache.org/POM/4.0.0 http://maven.apache.org/xsd/maven-4.0.0.xsd">
  <modelVersion>4.0.0</modelVersion>
  <parent>
    <groupId>org.failoverdashboard</groupId>
    <artifactId>failover-dashboard</artifactId>
    <version>${revision}</version>
    <relativePath>../../pom.xml</relativePath>
  </parent>

  <!-- The Helm chart, the manifests generated from it, the container image, and their tests. -->
  <artifactId>deployment</artifactId>
  <packaging>jar</packaging>
  <name>Failover Dashboard: deployment</name>

  <properties>
    <helm.version>0.0.21</helm.version>
    <kubernetes.version>27.0.1</kubernetes.version>
    <prometheus.operator.version>8.0.0</prometheus.operator.version>
  </properties>

  <dependencies>
    <dependency>
      <groupId>org.failoverdashboard</groupId>
      <artifactId>embedded</artifactId>
      <scope>test</scope>
    </dependency>
    <!-- Provides the chart's sidecar. -->
    <dependency>
      <groupId>org.failoverdashboard</groupId>
      <artifactId>launcher</artifactId>
      <scope>test</scope>
    </dependency>
    <!-- The real Helm, as a library. -->
    <dependency>
      <groupId>com.marcnuri.helm-java</groupId>
      <artifactId>helm-java</artifactId>
      <version>${helm.version}</version>
      <scope>test</scope>
    </dependency>
    <!-- The types of the Kubernetes API, and those of the Prometheus Operator. -->
    <dependency>
      <groupId>io.kubernetes</groupId>
      <artifactId>client-java-api</artifactId>
      <version>${kubernetes.version}</version>
      <scope>test</scope>
    </dependency>
    <dependency>
      <groupId>io.fabric8</groupId>
      <artifactId>openshift-model-monitoring</artifactId>
      <version>${prometheus.operator.version}</version>
      <scope>test</scope>
    </dependency>
    <dependency>
      <groupId>com.fasterxml.jackson.dataformat</groupId>
      <artifactId>jackson-dataformat-yaml</artifactId>
      <scope>test</scope>
    </dependency>
  </dependencies>

  <build>
    <plugins>
      <plugin>
        <groupId>org.apache.maven.plugins</groupId>
        <artifactId>maven-failsafe-plugin</artifactId>
      </plugin>
    </plugins>
  </build>
</project>
