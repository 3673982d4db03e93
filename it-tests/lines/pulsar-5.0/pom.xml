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

  <artifactId>ack-recovery-pulsar-5.0</artifactId>
  <name>Ack Recovery: pulsar-5.0</name>

  <properties>
    <pulsar.version>5.0.2</pulsar.version>
    <bookkeeper.version>4.18.2</bookkeeper.version>
    <opentelemetry.version>1.67.0</opentelemetry.version>
    <protobuf.version>4.36.2</protobuf.version>
    <jackson.version>2.21.9</jackson.version>
    <log4j.version>2.26.1</log4j.version>
    <!-- With more than one process, Maven itself loads the tests, whose classes need a later Java. -->
    <forkCount>1</forkCount>
    <upgrade.from>4.2.4</upgrade.from>
    <maven.compiler.release>21</maven.compiler.release>
  </properties>

  <dependencyManagement>
    <dependencies>
      <!-- Pulsar 5 is built with Gradle: its poms carry no common versions, and Maven's nearest one is too old. -->
      <dependency>
        <groupId>com.fasterxml.jackson</groupId>
        <artifactId>jackson-bom</artifactId>
        <version>${jackson.version}</version>
        <type>pom</type>
        <scope>import</scope>
      </dependency>
      <dependency>
        <groupId>com.fasterxml.jackson.core</groupId>
        <artifactId>jackson-annotations</artifactId>
        <version>2.21</version>
      </dependency>
      <dependency>
        <groupId>org.apache.zookeeper</groupId>
        <artifactId>zookeeper</artifactId>
        <version>3.9.5</version>
      </dependency>
    </dependencies>
  </dependencyManagement>

  <dependencies>
    <dependency>
      <!-- Not needed, but UpgradeIT continues with the data of that line, so its tests must have ended. -->
      <groupId>io.ackrecovery</groupId>
      <artifactId>ack-recovery-pulsar-4.2</artifactId>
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
      <exclusions>
        <exclusion>
          <!-- Where it is, Pulsar 5 and BookKeeper 4.18 log to it, past SLF4J. 5.0.0 tries to even if it finds only the API. -->
          <groupId>org.apache.logging.log4j</groupId>
          <artifactId>*</artifactId>
        </exclusion>
        <exclusion>
          <!-- Required as a test jar too, which is not published. -->
          <groupId>org.apache.distributedlog</groupId>
          <artifactId>distributedlog-core</artifactId>
        </exclusion>
      </exclusions>
    </dependency>
    <dependency>
      <groupId>org.apache.distributedlog</groupId>
      <artifactId>distributedlog-core</artifactId>
      <version>${bookkeeper.version}</version>
      <scope>test</scope>
    </dependency>
  </dependencies>

  <build>
    <plugins>
      <plugin>
        <groupId>org.codehaus.mojo</groupId>
        <artifactId>build-helper-maven-plugin</artifactId>
        <version>3.6.1</version>
        <executions>
          <execution>
            <id>only-5.0</id>
            <phase>generate-test-sources</phase>
            <goals>
              <goal>add-test-source</goal>
            </goals>
            <configuration>
              <sources>
                <source>src/test/java</source>
              </sources>
            </configuration>
          </execution>
        </executions>
      </plugin>
      <plugin>
        <groupId>org.apache.maven.plugins</groupId>
        <artifactId>maven-dependency-plugin</artifactId>
        <executions>
          <execution>
            <!-- A broker needs it to start as a process. Not on the class path of the tests, which read the log through SLF4J. -->
            <id>broker-libraries</id>
            <phase>process-test-resources</phase>
            <goals>
              <goal>copy</goal>
            </goals>
            <configuration>
              <outputDirectory>${project.build.directory}/broker-libraries</outputDirectory>
              <artifactItems>
                <artifactItem>
                  <groupId>org.apache.logging.log4j</groupId>
                  <artifactId>log4j-api</artifactId>
                  <version>${log4j.version}</version>
                </artifactItem>
                <artifactItem>
                  <groupId>org.apache.logging.log4j</groupId>
                  <artifactId>log4j-core</artifactId>
                  <version>${log4j.version}</version>
                </artifactItem>
              </artifactItems>
            </configuration>
          </execution>
        </executions>
      </plugin>
      <plugin>
        <groupId>org.apache.maven.plugins</groupId>
        <artifactId>maven-toolchains-plugin</artifactId>
        <version>3.2.0</version>
        <executions>
          <execution>
            <goals>
              <goal>select-jdk-toolchain</goal>
            </goals>
            <configuration>
              <version>[21,)</version>
            </configuration>
          </execution>
        </executions>
      </plugin>
    </plugins>
  </build>

  <profiles>
    <profile>
      <id>test-5.0</id>
      <properties>
        <skip.module.its>false</skip.module.its>
      </properties>
    </profile>
    <profile>
      <!-- For .ci/pulsar. The plug-in itself is built as always. -->
      <id>other-5.0</id>
      <properties>
        <pulsar.version>${other.pulsar}</pulsar.version>
        <bookkeeper.version>${other.bookkeeper}</bookkeeper.version>
        <opentelemetry.version>${other.opentelemetry}</opentelemetry.version>
      </properties>
    </profile>
  </profiles>
</project>
