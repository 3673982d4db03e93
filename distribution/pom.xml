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

  <artifactId>ack-recovery-distribution</artifactId>
  <packaging>pom</packaging>
  <name>Ack Recovery: distribution</name>
  <description>The release: command line, broker plug-in and documentation in one archive, and the plug-in alone in another.</description>

  <properties>
    <archive>${project.build.directory}/ack-recovery-${project.version}.tar.gz</archive>
    <broker.archive>${project.build.directory}/ack-recovery-${project.version}-broker.tar.gz</broker.archive>
    <legal.directory>${project.build.directory}/legal</legal.directory>
    <mixed.versions.allowed>false</mixed.versions.allowed>
  </properties>

  <dependencyManagement>
    <dependencies>
      <dependency>
        <!-- The versions that Pulsar ships. Not in the parent POM: brokers in tests keep the versions of their line. -->
        <groupId>org.apache.pulsar</groupId>
        <artifactId>pulsar</artifactId>
        <version>${pulsar.version}</version>
        <type>pom</type>
        <scope>import</scope>
      </dependency>
      <dependency>
        <groupId>org.rocksdb</groupId>
        <artifactId>rocksdbjni</artifactId>
        <version>${cli.rocksdb.version}</version>
      </dependency>
      <dependency>
        <!-- Pulsar keeps this part of gRPC at 1.60. -->
        <groupId>io.grpc</groupId>
        <artifactId>grpc-util</artifactId>
        <version>${shipped.grpc.version}</version>
      </dependency>
      <dependency>
        <!-- Pekko's version, which is later than BookKeeper's. -->
        <groupId>org.reactivestreams</groupId>
        <artifactId>reactive-streams</artifactId>
        <version>1.0.4</version>
      </dependency>
    </dependencies>
  </dependencyManagement>

  <dependencies>
    <dependency>
      <groupId>io.ackrecovery</groupId>
      <artifactId>ack-recovery-cli</artifactId>
    </dependency>
    <dependency>
      <!-- Only the jar that a broker loads, without transitive dependencies. -->
      <groupId>io.ackrecovery</groupId>
      <artifactId>ack-recovery-broker-plugin</artifactId>
      <exclusions>
        <exclusion>
          <groupId>*</groupId>
          <artifactId>*</artifactId>
        </exclusion>
      </exclusions>
    </dependency>
    <dependency>
      <!-- The servlet with the dashboard. -->
      <groupId>io.ackrecovery</groupId>
      <artifactId>ack-recovery-broker-plugin</artifactId>
      <version>${project.version}</version>
      <type>nar</type>
      <exclusions>
        <exclusion>
          <groupId>*</groupId>
          <artifactId>*</artifactId>
        </exclusion>
      </exclusions>
    </dependency>
    <dependency>
      <groupId>io.ackrecovery</groupId>
      <artifactId>ack-recovery-pulsar-admin</artifactId>
      <version>${project.version}</version>
      <type>nar</type>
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
        <groupId>org.codehaus.mojo</groupId>
        <artifactId>license-maven-plugin</artifactId>
      </plugin>
      <plugin>
        <groupId>org.apache.maven.plugins</groupId>
        <artifactId>maven-assembly-plugin</artifactId>
        <version>3.7.1</version>
        <executions>
          <execution>
            <id>archive</id>
            <phase>package</phase>
            <goals>
              <goal>single</goal>
            </goals>
            <configuration>
              <descriptors>
                <descriptor>src/main/assembly/release.xml</descriptor>
              </descriptors>
              <finalName>ack-recovery-${project.version}</finalName>
              <appendAssemblyId>false</appendAssemblyId>
            </configuration>
          </execution>
          <execution>
            <id>broker-archive</id>
            <phase>package</phase>
            <goals>
              <goal>single</goal>
            </goals>
            <configuration>
              <descriptors>
                <descriptor>src/main/assembly/broker.xml</descriptor>
              </descriptors>
              <finalName>ack-recovery-${project.version}</finalName>
            </configuration>
          </execution>
        </executions>
      </plugin>
      <plugin>
        <groupId>org.apache.maven.plugins</groupId>
        <artifactId>maven-antrun-plugin</artifactId>
        <executions>
          <execution>
            <id>texts</id>
            <phase>prepare-package</phase>
            <goals>
              <goal>run</goal>
            </goals>
            <configuration>
              <target>
                <delete dir="${project.build.directory}/manual"/>
                <copy todir="${project.build.directory}/manual">
                  <fileset dir=".." includes="README.md CHANGELOG.md CONTRIBUTING.md SECURITY.md LICENSE NOTICE docs/**"/>
                </copy>
                <!-- The archive has no sources, so a link to one becomes its text. -->
                <replaceregexp match="\[([^\]]+)\]\([^):]*\b(src|it-tests|examples)/[^)]*\)" replace="\1" flags="g" encoding="UTF-8">
                  <fileset dir="${project.build.directory}/manual" includes="**/*.md"/>
                </replaceregexp>
                <unzip src="${io.ackrecovery:ack-recovery-broker-plugin:jar}" dest="${project.build.directory}/plugin">
                  <patternset includes="META-INF/*" excludes="META-INF/MANIFEST.MF META-INF/ack-recovery/ META-INF/maven/"/>
                </unzip>
              </target>
            </configuration>
          </execution>
          <execution>
            <id>checksum</id>
            <phase>package</phase>
            <goals>
              <goal>run</goal>
            </goals>
            <configuration>
              <target>
                <!-- In the format of sha512sum. -->
                <checksum file="${archive}" algorithm="SHA-512" fileext=".sha512" format="MD5SUM" forceoverwrite="true"/>
                <checksum file="${broker.archive}" algorithm="SHA-512" fileext=".sha512" format="MD5SUM" forceoverwrite="true"/>
              </target>
            </configuration>
          </execution>
        </executions>
      </plugin>
      <plugin>
        <!-- Not part of the lifecycle of a pom module. -->
        <groupId>org.apache.maven.plugins</groupId>
        <artifactId>maven-compiler-plugin</artifactId>
        <executions>
          <execution>
            <id>tests</id>
            <phase>test-compile</phase>
            <goals>
              <goal>testCompile</goal>
            </goals>
          </execution>
        </executions>
      </plugin>
      <plugin>
        <groupId>org.apache.maven.plugins</groupId>
        <artifactId>maven-failsafe-plugin</artifactId>
        <configuration>
          <systemPropertyVariables>
            <archive>${archive}</archive>
            <pulsar.pom>${settings.localRepository}/org/apache/pulsar/pulsar/${pulsar.version}/pulsar-${pulsar.version}.pom</pulsar.pom>
          </systemPropertyVariables>
        </configuration>
      </plugin>
    </plugins>
  </build>
</project>
