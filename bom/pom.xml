<?xml version="1.0" encoding="UTF-8"?>
<project xmlns="http://maven.apache.org/POM/4.0.0"
         xmlns:xsi="http://www.w3.org/2001/XMLSchema-instance"
         xsi:schemaLocation="http://maven.apache.org/POM/4.0.0 https://maven.apache.org/xsd/maven-4.0.0.xsd">
  <modelVersion>4.0.0</modelVersion>

  <!-- Without a parent, whose dependencyManagement would reach each application too. -->
  <groupId>io.ackrecovery</groupId>
  <artifactId>ack-recovery-bom</artifactId>
  <version>3.0.0</version>
  <packaging>pom</packaging>

  <name>Ack Recovery: bom</name>
  <description>The versions of the libraries, and of Pekko and Jackson, which an application adds for tests and the cluster.</description>
  <licenses>
    <license>
      <name>Apache-2.0</name>
      <url>https://www.apache.org/licenses/LICENSE-2.0.txt</url>
    </license>
  </licenses>

  <dependencyManagement>
    <dependencies>
      <dependency>
        <groupId>io.ackrecovery</groupId>
        <artifactId>ack-recovery-admin</artifactId>
        <version>${project.version}</version>
      </dependency>
      <dependency>
        <groupId>io.ackrecovery</groupId>
        <artifactId>ack-recovery-bookkeeper-io</artifactId>
        <version>${project.version}</version>
      </dependency>
      <dependency>
        <groupId>io.ackrecovery</groupId>
        <artifactId>ack-recovery-metadata</artifactId>
        <version>${project.version}</version>
      </dependency>
      <dependency>
        <groupId>io.ackrecovery</groupId>
        <artifactId>ack-recovery-simulation</artifactId>
        <version>${project.version}</version>
      </dependency>
      <dependency>
        <groupId>io.ackrecovery</groupId>
        <artifactId>ack-recovery-store-actors</artifactId>
        <version>${project.version}</version>
      </dependency>
      <dependency>
        <groupId>io.ackrecovery</groupId>
        <artifactId>ack-recovery-supervisor</artifactId>
        <version>${project.version}</version>
      </dependency>

      <!-- As in the root POM; .ci/libraries compares them. -->
      <dependency>
        <groupId>org.apache.pekko</groupId>
        <artifactId>pekko-bom_2.13</artifactId>
        <version>1.7.0</version>
        <type>pom</type>
        <scope>import</scope>
      </dependency>
      <dependency>
        <groupId>com.fasterxml.jackson</groupId>
        <artifactId>jackson-bom</artifactId>
        <version>2.18.13</version>
        <type>pom</type>
        <scope>import</scope>
      </dependency>
    </dependencies>
  </dependencyManagement>

  <build>
    <pluginManagement>
      <plugins>
        <plugin>
          <groupId>org.apache.maven.plugins</groupId>
          <artifactId>maven-install-plugin</artifactId>
          <version>3.2.0</version>
        </plugin>
        <plugin>
          <groupId>org.apache.maven.plugins</groupId>
          <artifactId>maven-deploy-plugin</artifactId>
          <version>3.2.0</version>
        </plugin>
      </plugins>
    </pluginManagement>
  </build>
</project>
