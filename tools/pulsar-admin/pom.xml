<?xml version="1.0" encoding="UTF-8"?>
<project xmlns="http://maven.apache.org/POM/4.0.0"
         xmlns:xsi="http://www.w3.org/2001/XMLSchema-instance"
         xsi:schemaLocation="http://maven.apache.org/POM/4.0.0 https://maven.apache.org/xsd/maven-4.0.0.xsd">
  <modelVersion>4.0.0</modelVersion>
  <parent>
    <groupId>io.ackrecovery</groupId>
    <artifactId>ack-recovery</artifactId>
    <version>3.0.0</version>
    <relativePath>../../pom.xml</relativePath>
  </parent>

  <artifactId>ack-recovery-pulsar-admin</artifactId>
  <name>Ack Recovery: pulsar-admin</name>
  <description>Commands for pulsar-admin, as an archive for its cliextensions folder.</description>

  <dependencies>
    <dependency>
      <!-- The oldest supported version. There is no release of 4.2 on Maven Central. -->
      <groupId>org.apache.pulsar</groupId>
      <artifactId>pulsar-client-tools</artifactId>
      <version>${pulsar40.version}</version>
      <scope>provided</scope>
      <exclusions>
        <exclusion>
          <!-- Depends on a range of versions, which Maven looks up in every build. -->
          <groupId>org.bouncycastle</groupId>
          <artifactId>bcpkix-jdk18on</artifactId>
        </exclusion>
        <exclusion>
          <groupId>org.apache.pulsar</groupId>
          <artifactId>pulsar-websocket</artifactId>
        </exclusion>
        <exclusion>
          <groupId>org.eclipse.jetty.websocket</groupId>
          <artifactId>*</artifactId>
        </exclusion>
      </exclusions>
    </dependency>
    <dependency>
      <!-- The archive bundles its package "text". Tests use its table of advice, whose commands must parse. -->
      <groupId>io.ackrecovery</groupId>
      <artifactId>ack-recovery-operations</artifactId>
      <optional>true</optional>
      <exclusions>
        <exclusion>
          <groupId>*</groupId>
          <artifactId>*</artifactId>
        </exclusion>
      </exclusions>
    </dependency>
    <dependency>
      <!-- Has the decisions in that table. -->
      <groupId>io.ackrecovery</groupId>
      <artifactId>ack-recovery-store-actors</artifactId>
      <version>${project.version}</version>
      <scope>test</scope>
      <exclusions>
        <exclusion>
          <groupId>*</groupId>
          <artifactId>*</artifactId>
        </exclusion>
      </exclusions>
    </dependency>
    <dependency>
      <!-- Has the kinds of logs in that table. -->
      <groupId>io.ackrecovery</groupId>
      <artifactId>ack-recovery-bookkeeper-io</artifactId>
      <version>${project.version}</version>
      <scope>test</scope>
      <exclusions>
        <exclusion>
          <groupId>*</groupId>
          <artifactId>*</artifactId>
        </exclusion>
      </exclusions>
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
  </dependencies>

  <build>
    <plugins>
      <plugin>
        <groupId>org.apache.maven.plugins</groupId>
        <artifactId>maven-jar-plugin</artifactId>
        <executions>
          <execution>
            <goals>
              <goal>test-jar</goal>
            </goals>
            <configuration>
              <includes>
                <include>**/Printed.class</include>
              </includes>
            </configuration>
          </execution>
        </executions>
      </plugin>
      <plugin>
        <groupId>org.apache.maven.plugins</groupId>
        <artifactId>maven-antrun-plugin</artifactId>
        <executions>
          <execution>
            <id>nar</id>
            <phase>package</phase>
            <goals>
              <goal>run</goal>
            </goals>
            <configuration>
              <target>
                <zip destfile="${project.build.directory}/ack-recovery-pulsar-admin.nar" modificationtime="${project.build.outputTimestamp}">
                  <zipfileset src="${project.build.directory}/${project.build.finalName}.jar" includes="META-INF/MANIFEST.MF"/>
                  <zipfileset src="${io.ackrecovery:ack-recovery-operations:jar}" includes="io/ackrecovery/operations/text/*"/>
                  <zipfileset dir="${project.build.outputDirectory}" includes="META-INF/services/**"/>
                  <zipfileset dir="${project.build.directory}" includes="${project.build.finalName}.jar" prefix="META-INF/bundled-dependencies"/>
                </zip>
                <attachartifact file="${project.build.directory}/ack-recovery-pulsar-admin.nar" type="nar"/>
              </target>
            </configuration>
          </execution>
        </executions>
      </plugin>
      <plugin>
        <groupId>org.apache.maven.plugins</groupId>
        <artifactId>maven-dependency-plugin</artifactId>
        <executions>
          <execution>
            <!-- With it, the tests on each Pulsar line run pulsar-admin. -->
            <id>classpath</id>
            <phase>package</phase>
            <goals>
              <goal>build-classpath</goal>
            </goals>
            <configuration>
              <outputFile>${project.build.directory}/classpath</outputFile>
            </configuration>
          </execution>
        </executions>
      </plugin>
      <plugin>
        <groupId>org.apache.maven.plugins</groupId>
        <artifactId>maven-failsafe-plugin</artifactId>
      </plugin>
    </plugins>
  </build>
</project>
