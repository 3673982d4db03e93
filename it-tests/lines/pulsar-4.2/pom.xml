<?xml version="1.0" encoding="UTF-8"?>
<project xmlns="http://maven.apache.org/POM/4.0.0"
         xmlns:xsi="http://www.w3.org/2001/XMLSchema-instance"
         xsi:schemaLocation="http://maven.apache.org/POM/4.0.0 https://maven.apache.org/xsd/maven-4.0.0.xsd">
  <modelVersion>4.0.0</modelVersion>
  <parent>
    <groupId>io.ackrecovery</groupId>
    <artifactId>ack-recovery-lines</artifactId>
    <version>3.0.0</version>
  </parent>

  <artifactId>ack-recovery-pulsar-4.2</artifactId>
  <name>Ack Recovery: pulsar-4.2</name>

  <properties>
    <upgrade.from>4.0.8</upgrade.from>
  </properties>

  <dependencies>
    <dependency>
      <!-- Not needed, but UpgradeIT continues with the data of that line, so its tests must have ended. -->
      <groupId>io.ackrecovery</groupId>
      <artifactId>ack-recovery-pulsar-4.0</artifactId>
      <version>${project.version}</version>
      <type>pom</type>
      <scope>test</scope>
      <exclusions>
        <exclusion>
          <groupId>*</groupId>
          <artifactId>*</artifactId>
        </exclusion>
      </exclusions>
    </dependency>
    <dependency>
      <groupId>org.apache.pulsar</groupId>
      <artifactId>pulsar-broker</artifactId>
      <scope>test</scope>
    </dependency>
  </dependencies>

  <profiles>
    <profile>
      <id>test-4.2</id>
      <properties>
        <skip.module.its>false</skip.module.its>
      </properties>
    </profile>
    <profile>
      <!-- For .ci/pulsar. The plug-in itself is built as always. -->
      <id>other-4.2</id>
      <properties>
        <pulsar.version>${other.pulsar}</pulsar.version>
        <bookkeeper.version>${other.bookkeeper}</bookkeeper.version>
        <opentelemetry.version>${other.opentelemetry}</opentelemetry.version>
      </properties>
    </profile>
  </profiles>
</project>
