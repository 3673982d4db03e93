<?xml version="1.0" encoding="UTF-8"?>
<project xmlns="http://maven.apache.org/POM/4.0.0"
         xmlns:xsi="http://www.w3.org/2001/XMLSchema-instance"
         xsi:schemaLocation="http://maven.apache.org/POM/4.0.0 https://maven.apache.org/xsd/maven-4.0.0.xsd">
  <modelVersion>4.0.0</modelVersion>
  <parent>
    <groupId>io.ackrecovery</groupId>
    <artifactId>ack-recovery</artifactId>
    <version>3.0.0</version>
  </parent>

  <artifactId>ack-recovery-it-tests</artifactId>
  <packaging>pom</packaging>
  <name>Ack Recovery: it-tests</name>
  <description>Parent of the test modules that have the whole product on their class path.</description>

  <!-- "lines" and "peer" have only the plug-in's jar, and "applications" nothing, so their parent is the root. -->
  <modules>
    <module>support</module>
    <module>differential</module>
    <module>faults</module>
    <module>benchmarks</module>
    <module>integration</module>
  </modules>

  <dependencyManagement>
    <dependencies>
      <dependency>
        <!-- Brokers and bookies keep their version. The tests in "lines" run the command line with its own. -->
        <groupId>org.rocksdb</groupId>
        <artifactId>rocksdbjni</artifactId>
        <version>${rocksdb.version}</version>
      </dependency>
    </dependencies>
  </dependencyManagement>

  <dependencies>
    <dependency>
      <groupId>io.ackrecovery</groupId>
      <artifactId>ack-recovery-cli</artifactId>
      <scope>test</scope>
    </dependency>
    <dependency>
      <groupId>io.ackrecovery</groupId>
      <artifactId>ack-recovery-admin</artifactId>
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
      <groupId>io.ackrecovery</groupId>
      <artifactId>ack-recovery-bookkeeper-io</artifactId>
      <type>test-jar</type>
      <scope>test</scope>
    </dependency>
    <dependency>
      <groupId>io.ackrecovery</groupId>
      <artifactId>ack-recovery-supervisor</artifactId>
      <type>test-jar</type>
      <scope>test</scope>
    </dependency>
    <dependency>
      <groupId>org.apache.pulsar</groupId>
      <artifactId>pulsar-broker</artifactId>
      <scope>test</scope>
    </dependency>
    <dependency>
      <groupId>org.apache.pekko</groupId>
      <artifactId>pekko-actor-testkit-typed_${scala.binary}</artifactId>
      <scope>test</scope>
    </dependency>
    <dependency>
      <groupId>io.opentelemetry</groupId>
      <artifactId>opentelemetry-sdk-testing</artifactId>
      <scope>test</scope>
    </dependency>
    <dependency>
      <groupId>com.tngtech.archunit</groupId>
      <artifactId>archunit-junit5</artifactId>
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
    <dependency>
      <groupId>com.deque.html.axe-core</groupId>
      <artifactId>selenium</artifactId>
      <scope>test</scope>
    </dependency>
  </dependencies>

  <build>
    <testResources>
      <testResource>
        <!-- The logging configuration, which must come before those in test jars. -->
        <directory>../support/src/test/resources</directory>
      </testResource>
      <testResource>
        <directory>src/test/resources</directory>
      </testResource>
    </testResources>
    <pluginManagement>
      <plugins>
        <plugin>
          <groupId>org.apache.maven.plugins</groupId>
          <artifactId>maven-jar-plugin</artifactId>
          <executions>
            <execution>
              <!-- These modules have only test classes. -->
              <id>default-jar</id>
              <phase>none</phase>
            </execution>
            <execution>
              <goals>
                <goal>test-jar</goal>
              </goals>
            </execution>
          </executions>
        </plugin>
        <plugin>
          <groupId>org.apache.maven.plugins</groupId>
          <artifactId>maven-install-plugin</artifactId>
          <configuration>
            <allowIncompleteProjects>true</allowIncompleteProjects>
          </configuration>
        </plugin>
      </plugins>
    </pluginManagement>
  </build>
</project>
