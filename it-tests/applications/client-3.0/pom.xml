<?xml version="1.0" encoding="UTF-8"?>
<project xmlns="http://maven.apache.org/POM/4.0.0"
         xmlns:xsi="http://www.w3.org/2001/XMLSchema-instance"
         xsi:schemaLocation="http://maven.apache.org/POM/4.0.0 https://maven.apache.org/xsd/maven-4.0.0.xsd">
  <modelVersion>4.0.0</modelVersion>
  <parent>
    <groupId>io.ackrecovery</groupId>
    <artifactId>ack-recovery-applications</artifactId>
    <version>3.0.0</version>
  </parent>

  <artifactId>ack-recovery-application-client-3.0</artifactId>
  <name>Ack Recovery: applications/client-3.0</name>
  <packaging>pom</packaging>
  <description>Another class path for the application of client-2.10.</description>

  <dependencies>
    <dependency>
      <groupId>org.apache.pulsar</groupId>
      <artifactId>pulsar-client</artifactId>
      <version>3.0.7</version>
    </dependency>
  </dependencies>
</project>
