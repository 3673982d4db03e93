<?xml version="1.0" encoding="UTF-8"?>
<project xmlns="http://maven.apache.org/POM/4.0.0"
         xmlns:xsi="http://www.w3.org/2001/XMLSchema-instance"
         xsi:schemaLocation="http://maven.apache.org/POM/4.0.0 https://maven.apache.org/xsd/maven-4.0.0.xsd">
  <modelVersion>4.0.0</modelVersion>
  <parent>
    <groupId>io.ackrecovery</groupId>
    <artifactId>ack-recovery-it-tests</artifactId>
    <version>1.2.0</version>
  </parent>

  <artifactId>ack-recovery-it-integration</artifactId>
  <name>Ack Recovery: it-tests/integration</name>
  <description>Tests on real bookies and brokers, and of the rules of the project.</description>

  <properties>
    <!-- The last minor version whose bookies cannot decode batch reads. -->
    <old.bookkeeper.version>4.16.6</old.bookkeeper.version>
  </properties>

  <dependencies>
    <dependency>
      <groupId>io.ackrecovery</groupId>
      <artifactId>ack-recovery-it-support</artifactId>
      <version>${project.version}</version>
      <type>test-jar</type>
      <scope>test</scope>
    </dependency>
    <dependency>
      <groupId>io.ackrecovery</groupId>
      <artifactId>ack-recovery-it-faults</artifactId>
      <version>${project.version}</version>
      <type>test-jar</type>
      <scope>test</scope>
    </dependency>
    <dependency>
      <groupId>io.ackrecovery</groupId>
      <artifactId>ack-recovery-it-differential</artifactId>
      <version>${project.version}</version>
      <type>test-jar</type>
      <scope>test</scope>
    </dependency>
  </dependencies>

  <build>
    <plugins>
      <plugin>
        <groupId>org.apache.maven.plugins</groupId>
        <artifactId>maven-surefire-plugin</artifactId>
        <configuration>
          <!-- By now, all other modules have ended. -->
          <forkCount>2</forkCount>
        </configuration>
      </plugin>
      <plugin>
        <groupId>org.apache.maven.plugins</groupId>
        <artifactId>maven-failsafe-plugin</artifactId>
        <configuration>
          <!-- The tests wait for brokers and bookies half of the time. -->
          <forkCount>2</forkCount>
          <!-- All ITs share these two processes. With more brokers at once, tests time out on two cores. -->
          <dependenciesToScan>
            <dependency>io.ackrecovery:ack-recovery-it-support</dependency>
            <dependency>io.ackrecovery:ack-recovery-it-faults</dependency>
            <dependency>io.ackrecovery:ack-recovery-it-differential</dependency>
          </dependenciesToScan>
        </configuration>
      </plugin>
      <plugin>
        <groupId>org.apache.maven.plugins</groupId>
        <artifactId>maven-dependency-plugin</artifactId>
        <executions>
          <execution>
            <!-- Old libraries as other plug-ins may add them to a broker's lib folder. Not on the class path of the tests. -->
            <id>old-libraries</id>
            <phase>process-test-resources</phase>
            <goals>
              <goal>copy</goal>
            </goals>
            <configuration>
              <outputDirectory>${project.build.directory}/old-libraries</outputDirectory>
              <artifactItems>
                <artifactItem>
                  <groupId>org.scala-lang</groupId>
                  <artifactId>scala-library</artifactId>
                  <version>2.12.20</version>
                </artifactItem>
                <artifactItem>
                  <groupId>com.typesafe</groupId>
                  <artifactId>config</artifactId>
                  <version>1.2.1</version>
                </artifactItem>
                <artifactItem>
                  <groupId>com.fasterxml.jackson.core</groupId>
                  <artifactId>jackson-core</artifactId>
                  <version>2.9.10</version>
                </artifactItem>
              </artifactItems>
            </configuration>
          </execution>
          <execution>
            <!-- What an operator copies to a broker's additionalServletDirectory. -->
            <id>servlet</id>
            <phase>pre-integration-test</phase>
            <goals>
              <goal>copy</goal>
            </goals>
            <configuration>
              <outputDirectory>${project.build.directory}/servlets</outputDirectory>
              <artifactItems>
                <artifactItem>
                  <groupId>io.ackrecovery</groupId>
                  <artifactId>ack-recovery-broker-plugin</artifactId>
                  <version>${project.version}</version>
                  <type>nar</type>
                </artifactItem>
              </artifactItems>
            </configuration>
          </execution>
          <execution>
            <!-- A bookie without batch reads. It runs in a separate process, with all other libraries from the test class path. -->
            <id>old-bookie</id>
            <phase>process-test-resources</phase>
            <goals>
              <goal>copy</goal>
            </goals>
            <configuration>
              <outputDirectory>${project.build.directory}/old-bookie</outputDirectory>
              <artifactItems>
                <artifactItem>
                  <groupId>org.apache.bookkeeper</groupId>
                  <artifactId>bookkeeper-server</artifactId>
                  <version>${old.bookkeeper.version}</version>
                </artifactItem>
                <artifactItem>
                  <groupId>org.apache.bookkeeper</groupId>
                  <artifactId>bookkeeper-common</artifactId>
                  <version>${old.bookkeeper.version}</version>
                </artifactItem>
                <artifactItem>
                  <groupId>org.apache.bookkeeper</groupId>
                  <artifactId>bookkeeper-proto</artifactId>
                  <version>${old.bookkeeper.version}</version>
                </artifactItem>
                <artifactItem>
                  <groupId>org.apache.bookkeeper.stats</groupId>
                  <artifactId>bookkeeper-stats-api</artifactId>
                  <version>${old.bookkeeper.version}</version>
                </artifactItem>
                <artifactItem>
                  <groupId>commons-configuration</groupId>
                  <artifactId>commons-configuration</artifactId>
                  <version>1.10</version>
                </artifactItem>
                <artifactItem>
                  <groupId>commons-lang</groupId>
                  <artifactId>commons-lang</artifactId>
                  <version>2.6</version>
                </artifactItem>
              </artifactItems>
            </configuration>
          </execution>
        </executions>
      </plugin>
    </plugins>
  </build>
</project>
