<?xml version="1.0" encoding="UTF-8"?>
<project xmlns="http://maven.apache.org/POM/4.0.0"
         xmlns:xsi="http://www.w3.org/2001/XMLSchema-instance"
         xsi:schemaLocation="http://maven.apache.org/POM/4.0.0 https://maven.apache.org/xsd/maven-4.0.0.xsd">
  <modelVersion>4.0.0</modelVersion>
  <parent>
    <groupId>io.ackrecovery</groupId>
    <artifactId>ack-recovery</artifactId>
    <version>1.4.0</version>
    <relativePath>../../pom.xml</relativePath>
  </parent>

  <artifactId>ack-recovery-lines</artifactId>
  <packaging>pom</packaging>
  <name>Ack Recovery: lines</name>
  <description>The same tests on a broker of each supported Pulsar line.</description>

  <modules>
    <module>pulsar-4.0</module>
    <module>pulsar-4.2</module>
  </modules>

  <properties>
    <!-- The tests wait for brokers and bookies half of the time. -->
    <forkCount>2</forkCount>
    <!-- The version whose data the upgrade test continues with. -->
    <upgrade.from>none</upgrade.from>
    <!-- The JVM verifies here that the plug-in's classes fit those of the line. -->
    <test.jvm.verifier/>
    <it-tests>${project.basedir}/../..</it-tests>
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
      <!-- Only its fixtures. -->
      <groupId>io.ackrecovery</groupId>
      <artifactId>ack-recovery-bookkeeper-io</artifactId>
      <version>${project.version}</version>
      <type>test-jar</type>
      <scope>test</scope>
      <exclusions>
        <exclusion>
          <groupId>*</groupId>
          <artifactId>*</artifactId>
        </exclusion>
      </exclusions>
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
    <dependency>
      <groupId>io.ackrecovery</groupId>
      <artifactId>ack-recovery-it-benchmarks</artifactId>
      <version>${project.version}</version>
      <type>test-jar</type>
      <scope>test</scope>
    </dependency>
    <dependency>
      <!-- Only the jar that an operator installs, without transitive dependencies. -->
      <groupId>io.ackrecovery</groupId>
      <artifactId>ack-recovery-broker-plugin</artifactId>
      <scope>test</scope>
      <exclusions>
        <exclusion>
          <groupId>*</groupId>
          <artifactId>*</artifactId>
        </exclusion>
      </exclusions>
    </dependency>
    <dependency>
      <!-- Runs Pulsar's own tests first. Next to each other, tests of both time out on two cores. -->
      <groupId>io.ackrecovery</groupId>
      <artifactId>ack-recovery-peer-tests</artifactId>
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
      <!-- Builds the command line first. It runs in a separate process, with its own class path. -->
      <groupId>io.ackrecovery</groupId>
      <artifactId>ack-recovery-cli</artifactId>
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
      <!-- Likewise. -->
      <groupId>io.ackrecovery</groupId>
      <artifactId>ack-recovery-pulsar-admin</artifactId>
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
      <groupId>ch.qos.logback</groupId>
      <artifactId>logback-classic</artifactId>
      <scope>test</scope>
    </dependency>
    <dependency>
      <groupId>org.junit.jupiter</groupId>
      <artifactId>junit-jupiter</artifactId>
      <scope>test</scope>
    </dependency>
    <dependency>
      <groupId>org.assertj</groupId>
      <artifactId>assertj-core</artifactId>
      <scope>test</scope>
    </dependency>
    <dependency>
      <groupId>org.awaitility</groupId>
      <artifactId>awaitility</artifactId>
      <scope>test</scope>
    </dependency>
  </dependencies>

  <profiles>
    <profile>
      <!-- Needs a JDK 21 or later, which may be another than the one that runs Maven. -->
      <id>pulsar-5.0</id>
      <modules>
        <module>pulsar-5.0</module>
      </modules>
    </profile>
    <profile>
      <!-- Copies the dependencies for bin/fault-test and bin/differential-test. -->
      <id>benchmark</id>
      <build>
        <plugins>
          <plugin>
            <groupId>org.apache.maven.plugins</groupId>
            <artifactId>maven-dependency-plugin</artifactId>
            <executions>
              <execution>
                <id>lib</id>
                <phase>package</phase>
                <goals>
                  <goal>copy-dependencies</goal>
                </goals>
                <configuration>
                  <outputDirectory>${project.build.directory}/lib</outputDirectory>
                  <includeScope>test</includeScope>
                </configuration>
              </execution>
              <execution>
                <id>servlet</id>
                <phase>package</phase>
              </execution>
            </executions>
          </plugin>
        </plugins>
      </build>
    </profile>
  </profiles>

  <build>
    <testSourceDirectory>${it-tests}/lines/src/test/java</testSourceDirectory>
    <testResources>
      <testResource>
        <!-- The logging configuration, which must come before those in test jars. -->
        <directory>${it-tests}/support/src/test/resources</directory>
      </testResource>
    </testResources>
    <plugins>
      <plugin>
        <groupId>com.diffplug.spotless</groupId>
        <artifactId>spotless-maven-plugin</artifactId>
        <configuration>
          <java>
            <!-- By default the testSourceDirectory, which is ignored because it is outside the module. -->
            <includes>
              <include>src/test/java/**/*.java</include>
            </includes>
          </java>
        </configuration>
      </plugin>
      <plugin>
        <groupId>org.apache.maven.plugins</groupId>
        <artifactId>maven-compiler-plugin</artifactId>
        <configuration>
          <proc>none</proc>
          <compilerArgs combine.self="override">
            <!-- "path" speaks of the folder for main classes, which these modules do not have. -->
            <arg>-Xlint:all,-classfile,-path</arg>
            <arg>-Werror</arg>
          </compilerArgs>
        </configuration>
      </plugin>
      <plugin>
        <groupId>org.apache.maven.plugins</groupId>
        <artifactId>maven-dependency-plugin</artifactId>
        <executions>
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
        </executions>
      </plugin>
      <plugin>
        <groupId>org.apache.maven.plugins</groupId>
        <artifactId>maven-failsafe-plugin</artifactId>
        <configuration>
          <systemPropertyVariables>
            <ackrecovery.cli.lib>${it-tests}/../tools/cli/target/lib</ackrecovery.cli.lib>
            <ackrecovery.pulsar>${pulsar.version}</ackrecovery.pulsar>
            <ackrecovery.upgrade.data>${it-tests}/lines/target/upgrade</ackrecovery.upgrade.data>
            <ackrecovery.upgrade.from>${upgrade.from}</ackrecovery.upgrade.from>
          </systemPropertyVariables>
        </configuration>
      </plugin>
    </plugins>
  </build>
</project>
