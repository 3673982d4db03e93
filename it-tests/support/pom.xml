<?xml version="1.0" encoding="UTF-8"?>
<project xmlns="http://maven.apache.org/POM/4.0.0"
         xmlns:xsi="http://www.w3.org/2001/XMLSchema-instance"
         xsi:schemaLocation="http://maven.apache.org/POM/4.0.0 https://maven.apache.org/xsd/maven-4.0.0.xsd">
  <modelVersion>4.0.0</modelVersion>
  <parent>
    <groupId>io.ackrecovery</groupId>
    <artifactId>ack-recovery-it-tests</artifactId>
    <version>3.0.0</version>
  </parent>

  <artifactId>ack-recovery-it-support</artifactId>
  <name>Ack Recovery: it-tests/support</name>
  <description>Fixtures: bookies, brokers, clients, processes and injected damage.</description>
</project>
