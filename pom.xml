<?xml version="1.0" encoding="UTF-8"?>
<project xmlns="http://maven.apache.org/POM/4.0.0"
         xmlns:xsi="http://www.w3.org/2001/XMLSchema-instance"
         xsi:schemaLocation="http://maven.apache.org/POM/4.0.0 https://maven.apache.org/xsd/maven-4.0.0.xsd">
  <modelVersion>4.0.0</modelVersion>

  <groupId>io.ackrecovery</groupId>
  <artifactId>ack-recovery</artifactId>
  <version>3.0.0</version>
  <packaging>pom</packaging>

  <name>Ack Recovery</name>
  <description>Actor-based recovery supervisor for the transaction logs of Apache Pulsar brokers: subscriptions, topics and coordinators</description>
  <licenses>
    <license>
      <name>Apache-2.0</name>
      <url>https://www.apache.org/licenses/LICENSE-2.0.txt</url>
    </license>
  </licenses>

  <modules>
    <module>supervisor</module>
    <module>bookkeeper-io/metadata</module>
    <module>bookkeeper-io</module>
    <module>store-actors</module>
    <module>broker-plugin</module>
    <module>tools/admin</module>
    <module>tools/cli</module>
    <module>tools/operations</module>
    <module>tools/pulsar-admin</module>
    <module>tools/simulation</module>
    <module>distribution</module>
    <module>it-tests</module>
  </modules>

  <properties>
    <project.build.sourceEncoding>UTF-8</project.build.sourceEncoding>
    <!-- Makes every jar byte for byte the same from the same sources. -->
    <project.build.outputTimestamp>2027-01-09T00:00:00Z</project.build.outputTimestamp>
    <maven.compiler.release>17</maven.compiler.release>

    <pekko.version>1.7.0</pekko.version>
    <scala.binary>2.13</scala.binary>
    <pulsar.version>4.2.4</pulsar.version>
    <!-- The oldest supported releases of the other lines, for LinkCheckTest. -->
    <pulsar40.version>4.0.8</pulsar40.version>
    <pulsar50.version>5.0.1</pulsar50.version>
    <bookkeeper.version>4.17.3</bookkeeper.version>
    <!-- Of BookKeeper, for the libraries. -->
    <rocksdb.version>7.10.2</rocksdb.version>
    <!-- Of the latest line: the command line reads the metadata of each line's standalone. -->
    <cli.rocksdb.version>9.9.3</cli.rocksdb.version>
    <!-- Of Pulsar. -->
    <shipped.grpc.version>1.75.0</shipped.grpc.version>
    <!-- Of Pulsar, whose Jetty serves the API in a broker. -->
    <jetty.version>12.1.11</jetty.version>
    <servlet.version>4.0.9</servlet.version>
    <opentelemetry.version>1.62.0</opentelemetry.version>
    <prometheus.version>1.5.1</prometheus.version>
    <slf4j.version>2.0.20</slf4j.version>
    <logback.version>1.5.38</logback.version>
    <protobuf.version>3.25.5</protobuf.version>
    <jspecify.version>1.0.1</jspecify.version>
    <picocli.version>4.7.7</picocli.version>
    <jackson.version>2.18.13</jackson.version>
    <junit.version>5.14.5</junit.version>
    <assertj.version>3.27.7</assertj.version>
    <awaitility.version>4.3.0</awaitility.version>
    <archunit.version>1.4.2</archunit.version>
    <axe-core.version>4.10.2</axe-core.version>
    <palantir-java-format.version>2.103.0</palantir-java-format.version>

    <!-- False in the modules whose class path is ours. The others have that of a broker or of pulsar-admin. -->
    <mixed.versions.allowed>true</mixed.versions.allowed>

    <!-- .ci/run has the tests tagged "slow", and .ci/long those tagged "long" but not "weekly". The profile
      long-tests runs all, and tries more seeds. -->
    <excluded.tests>slow,long</excluded.tests>
    <long.tests>false</long.tests>
    <skipTests>false</skipTests>
    <!-- Tests cause failures on purpose. What is logged about them goes to target/*-reports/CLASS-output.txt. -->
    <maven.test.redirectTestOutputToFile>true</maven.test.redirectTestOutputToFile>
    <!-- The profiles test-4.0, test-4.2, test-5.0 and test-peer run the ITs of one module in spite of -DskipTests. -->
    <skip.module.its>${skipTests}</skip.module.its>
    <!-- What BookKeeper, Netty and RocksDB need of the JVM. -->
    <test.jvm.servers>--add-opens=java.base/java.nio=ALL-UNNAMED --add-opens=java.base/java.io=ALL-UNNAMED
      --add-opens=java.base/jdk.internal.misc=ALL-UNNAMED --add-opens=java.base/java.util.zip=ALL-UNNAMED
      --enable-native-access=ALL-UNNAMED -Dsun.misc.unsafe.memory.access=allow
      -Dio.netty.tryReflectionSetAccessible=true -Dzookeeper.admin.enableServer=false</test.jvm.servers>
    <test.jvm.opens>${test.jvm.servers} -Dotel.sdk.disabled=true</test.jvm.opens>
    <test.jvm.memory>-Xmx1g -XX:MaxDirectMemorySize=512m</test.jvm.memory>
    <!-- For a fast start: tests end before the optimizing compiler has paid off. Without that compiler, the code cache
      would have 48 MB, which a broker fills. Most of a broker's start goes into Jersey's model of Pulsar's routes. -->
    <test.jvm.compiler>-XX:TieredStopAtLevel=1 -XX:ReservedCodeCacheSize=240m -XX:+UseSerialGC -XX:MetaspaceSize=256m
      -XX:+IgnoreUnrecognizedVMOptions -XX:+UseTransparentHugePages -Dzookeeper.forceSync=no ${test.jvm.verifier}
      -Djersey.config.allowSystemPropertiesProvider=true -Djersey.config.server.resource.validation.disable=true
      -Djersey.config.server.wadl.disableWadl=true</test.jvm.compiler>
    <test.jvm.verifier>-XX:+UnlockDiagnosticVMOptions -XX:-BytecodeVerificationRemote</test.jvm.verifier>
  </properties>

  <dependencyManagement>
    <dependencies>
      <!-- Pulsar's jars ask for mixed OpenTelemetry versions; without this a broker dies with NoSuchMethodError. -->
      <dependency>
        <groupId>io.opentelemetry</groupId>
        <artifactId>opentelemetry-bom</artifactId>
        <version>${opentelemetry.version}</version>
        <type>pom</type>
        <scope>import</scope>
      </dependency>
      <dependency>
        <groupId>org.junit</groupId>
        <artifactId>junit-bom</artifactId>
        <version>${junit.version}</version>
        <type>pom</type>
        <scope>import</scope>
      </dependency>
      <dependency>
        <groupId>org.apache.pekko</groupId>
        <artifactId>pekko-bom_${scala.binary}</artifactId>
        <version>${pekko.version}</version>
        <type>pom</type>
        <scope>import</scope>
      </dependency>

      <dependency>
        <groupId>io.ackrecovery</groupId>
        <artifactId>ack-recovery-supervisor</artifactId>
        <version>${project.version}</version>
      </dependency>
      <dependency>
        <groupId>io.ackrecovery</groupId>
        <artifactId>ack-recovery-metadata</artifactId>
        <version>${project.version}</version>
      </dependency>
      <dependency>
        <groupId>io.ackrecovery</groupId>
        <artifactId>ack-recovery-bookkeeper-io</artifactId>
        <version>${project.version}</version>
      </dependency>
      <dependency>
        <groupId>io.ackrecovery</groupId>
        <artifactId>ack-recovery-bookkeeper-io</artifactId>
        <version>${project.version}</version>
        <type>test-jar</type>
      </dependency>
      <dependency>
        <groupId>io.ackrecovery</groupId>
        <artifactId>ack-recovery-supervisor</artifactId>
        <version>${project.version}</version>
        <type>test-jar</type>
      </dependency>
      <dependency>
        <groupId>io.ackrecovery</groupId>
        <artifactId>ack-recovery-admin</artifactId>
        <version>${project.version}</version>
        <type>test-jar</type>
      </dependency>
      <dependency>
        <groupId>io.ackrecovery</groupId>
        <artifactId>ack-recovery-store-actors</artifactId>
        <version>${project.version}</version>
      </dependency>
      <dependency>
        <groupId>io.ackrecovery</groupId>
        <artifactId>ack-recovery-operations</artifactId>
        <version>${project.version}</version>
      </dependency>
      <dependency>
        <groupId>io.ackrecovery</groupId>
        <artifactId>ack-recovery-simulation</artifactId>
        <version>${project.version}</version>
      </dependency>
      <dependency>
        <groupId>io.ackrecovery</groupId>
        <artifactId>ack-recovery-admin</artifactId>
        <version>${project.version}</version>
      </dependency>
      <dependency>
        <groupId>org.apache.pekko</groupId>
        <artifactId>pekko-cluster-typed_${scala.binary}</artifactId>
        <version>${pekko.version}</version>
        <exclusions>
          <exclusion>
            <!-- Only durable distributed data needs it, which is not used here: native code. -->
            <groupId>org.lmdbjava</groupId>
            <artifactId>lmdbjava</artifactId>
          </exclusion>
        </exclusions>
      </dependency>
      <dependency>
        <groupId>io.ackrecovery</groupId>
        <artifactId>ack-recovery-broker-plugin</artifactId>
        <version>${project.version}</version>
      </dependency>
      <dependency>
        <groupId>io.ackrecovery</groupId>
        <artifactId>ack-recovery-cli</artifactId>
        <version>${project.version}</version>
      </dependency>

      <dependency>
        <groupId>org.apache.pulsar</groupId>
        <artifactId>managed-ledger</artifactId>
        <version>${pulsar.version}</version>
      </dependency>
      <dependency>
        <groupId>org.apache.pulsar</groupId>
        <artifactId>pulsar-broker</artifactId>
        <version>${pulsar.version}</version>
        <exclusions>
          <exclusion>
            <groupId>org.apache.logging.log4j</groupId>
            <artifactId>log4j-slf4j2-impl</artifactId>
          </exclusion>
          <exclusion>
            <groupId>org.apache.logging.log4j</groupId>
            <artifactId>log4j-slf4j-impl</artifactId>
          </exclusion>
        </exclusions>
      </dependency>
      <dependency>
        <groupId>org.apache.bookkeeper</groupId>
        <artifactId>bookkeeper-server</artifactId>
        <version>${bookkeeper.version}</version>
        <exclusions>
          <exclusion>
            <!-- Pulsar has its own build of ZooKeeper with the same classes. -->
            <groupId>org.apache.zookeeper</groupId>
            <artifactId>zookeeper</artifactId>
          </exclusion>
          <exclusion>
            <!-- Log4j and its bindings: the project logs with Logback. -->
            <groupId>org.apache.logging.log4j</groupId>
            <artifactId>*</artifactId>
          </exclusion>
          <exclusion>
            <!-- Pulsar brings these in the version of its Netty. -->
            <groupId>io.netty</groupId>
            <artifactId>netty-transport-native-epoll</artifactId>
          </exclusion>
          <exclusion>
            <groupId>io.netty</groupId>
            <artifactId>netty-tcnative-boringssl-static</artifactId>
          </exclusion>
          <exclusion>
            <!-- Only for commands of the BookKeeper shell. -->
            <groupId>org.apache.httpcomponents</groupId>
            <artifactId>httpclient</artifactId>
          </exclusion>
        </exclusions>
      </dependency>
      <dependency>
        <groupId>com.google.protobuf</groupId>
        <artifactId>protobuf-java</artifactId>
        <version>${protobuf.version}</version>
      </dependency>
      <dependency>
        <groupId>org.eclipse.jetty.toolchain</groupId>
        <artifactId>jetty-servlet-api</artifactId>
        <version>${servlet.version}</version>
      </dependency>
      <dependency>
        <groupId>org.eclipse.jetty.ee8</groupId>
        <artifactId>jetty-ee8-servlet</artifactId>
        <version>${jetty.version}</version>
      </dependency>
      <dependency>
        <groupId>org.eclipse.jetty.ee8</groupId>
        <artifactId>jetty-ee8-proxy</artifactId>
        <version>${jetty.version}</version>
      </dependency>
      <dependency>
        <groupId>io.prometheus</groupId>
        <artifactId>prometheus-metrics-exposition-textformats</artifactId>
        <version>${prometheus.version}</version>
      </dependency>
      <dependency>
        <groupId>org.slf4j</groupId>
        <artifactId>slf4j-api</artifactId>
        <version>${slf4j.version}</version>
      </dependency>
      <dependency>
        <groupId>org.slf4j</groupId>
        <artifactId>jul-to-slf4j</artifactId>
        <version>${slf4j.version}</version>
      </dependency>
      <dependency>
        <groupId>ch.qos.logback</groupId>
        <artifactId>logback-classic</artifactId>
        <version>${logback.version}</version>
      </dependency>
      <dependency>
        <groupId>info.picocli</groupId>
        <artifactId>picocli</artifactId>
        <version>${picocli.version}</version>
      </dependency>
      <dependency>
        <groupId>com.fasterxml.jackson.core</groupId>
        <artifactId>jackson-annotations</artifactId>
        <version>${jackson.version}</version>
      </dependency>
      <dependency>
        <groupId>com.fasterxml.jackson.core</groupId>
        <artifactId>jackson-core</artifactId>
        <version>${jackson.version}</version>
      </dependency>
      <dependency>
        <groupId>com.fasterxml.jackson.core</groupId>
        <artifactId>jackson-databind</artifactId>
        <version>${jackson.version}</version>
      </dependency>
      <dependency>
        <groupId>com.fasterxml.jackson.dataformat</groupId>
        <artifactId>jackson-dataformat-yaml</artifactId>
        <version>${jackson.version}</version>
      </dependency>
      <!-- Which Pekko's serialization brings in a later version. -->
      <dependency>
        <groupId>com.fasterxml.jackson.dataformat</groupId>
        <artifactId>jackson-dataformat-cbor</artifactId>
        <version>${jackson.version}</version>
      </dependency>
      <dependency>
        <groupId>com.fasterxml.jackson.datatype</groupId>
        <artifactId>jackson-datatype-jdk8</artifactId>
        <version>${jackson.version}</version>
      </dependency>
      <dependency>
        <groupId>com.fasterxml.jackson.datatype</groupId>
        <artifactId>jackson-datatype-jsr310</artifactId>
        <version>${jackson.version}</version>
      </dependency>
      <dependency>
        <groupId>com.fasterxml.jackson.module</groupId>
        <artifactId>jackson-module-parameter-names</artifactId>
        <version>${jackson.version}</version>
      </dependency>
      <dependency>
        <groupId>com.fasterxml.jackson.module</groupId>
        <artifactId>jackson-module-scala_${scala.binary}</artifactId>
        <version>${jackson.version}</version>
      </dependency>
      <dependency>
        <groupId>org.assertj</groupId>
        <artifactId>assertj-core</artifactId>
        <version>${assertj.version}</version>
      </dependency>
      <dependency>
        <groupId>org.awaitility</groupId>
        <artifactId>awaitility</artifactId>
        <version>${awaitility.version}</version>
      </dependency>
      <!-- The one artifact that has axe-core; of it only the script is used, in tests. -->
      <dependency>
        <groupId>com.deque.html.axe-core</groupId>
        <artifactId>selenium</artifactId>
        <version>${axe-core.version}</version>
        <exclusions>
          <exclusion>
            <groupId>*</groupId>
            <artifactId>*</artifactId>
          </exclusion>
        </exclusions>
      </dependency>
      <dependency>
        <groupId>com.tngtech.archunit</groupId>
        <artifactId>archunit-junit5</artifactId>
        <version>${archunit.version}</version>
      </dependency>
    </dependencies>
  </dependencyManagement>

  <build>
    <pluginManagement>
      <plugins>
        <plugin>
          <groupId>org.apache.maven.plugins</groupId>
          <artifactId>maven-clean-plugin</artifactId>
          <version>3.5.0</version>
        </plugin>
        <plugin>
          <groupId>org.apache.maven.plugins</groupId>
          <artifactId>maven-resources-plugin</artifactId>
          <version>3.5.0</version>
        </plugin>
        <plugin>
          <groupId>org.apache.maven.plugins</groupId>
          <artifactId>maven-compiler-plugin</artifactId>
          <version>3.14.1</version>
          <configuration>
            <showWarnings>true</showWarnings>
            <parameters>true</parameters>
            <compilerArgs>
              <!-- "classfile" speaks of the annotations missing from other people's jars, "processing" of annotations nobody processes. -->
              <arg>-Xlint:all,-processing,-classfile</arg>
              <arg>-Werror</arg>
            </compilerArgs>
          </configuration>
        </plugin>
        <plugin>
          <groupId>org.apache.maven.plugins</groupId>
          <artifactId>maven-surefire-plugin</artifactId>
          <version>3.5.6</version>
          <configuration>
            <argLine>${test.jvm.memory} ${test.jvm.compiler} ${test.jvm.opens}</argLine>
            <trimStackTrace>true</trimStackTrace>
            <excludedGroups>${excluded.tests}</excludedGroups>
            <systemPropertyVariables>
              <long.tests>${long.tests}</long.tests>
            </systemPropertyVariables>
          </configuration>
        </plugin>
        <plugin>
          <groupId>org.apache.maven.plugins</groupId>
          <artifactId>maven-failsafe-plugin</artifactId>
          <version>3.5.6</version>
          <configuration>
            <argLine>${test.jvm.memory} ${test.jvm.compiler} ${test.jvm.opens}</argLine>
            <excludedGroups>${excluded.tests}</excludedGroups>
            <skipTests>${skip.module.its}</skipTests>
            <!-- Tests share clusters. The default order is that of the file system, which differs between machines. -->
            <runOrder>alphabetical</runOrder>
          </configuration>
          <executions>
            <execution>
              <goals>
                <goal>integration-test</goal>
                <goal>verify</goal>
              </goals>
            </execution>
          </executions>
        </plugin>
        <plugin>
          <groupId>org.apache.maven.plugins</groupId>
          <artifactId>maven-jar-plugin</artifactId>
          <version>3.5.1</version>
          <configuration>
            <!-- Modules depend on test jars even with maven.test.skip. An empty one is enough. -->
            <skip>false</skip>
            <archive>
              <manifest>
                <!-- They name Maven's JDK, so that a run with another one would build all modules again. -->
                <addDefaultEntries>false</addDefaultEntries>
                <addDefaultImplementationEntries>true</addDefaultImplementationEntries>
              </manifest>
              <manifestEntries>
                <Implementation-Commit>${build.commit}</Implementation-Commit>
              </manifestEntries>
            </archive>
          </configuration>
        </plugin>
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
        <plugin>
          <groupId>org.apache.maven.plugins</groupId>
          <artifactId>maven-site-plugin</artifactId>
          <version>3.22.0</version>
        </plugin>
        <plugin>
          <groupId>org.apache.maven.plugins</groupId>
          <artifactId>maven-dependency-plugin</artifactId>
          <version>3.11.0</version>
        </plugin>
        <plugin>
          <groupId>org.apache.maven.plugins</groupId>
          <artifactId>maven-antrun-plugin</artifactId>
          <version>3.1.0</version>
        </plugin>
        <plugin>
          <!-- Writes the licences and the SBOM of what a module ships to its ${legal.directory}. -->
          <groupId>org.codehaus.mojo</groupId>
          <artifactId>license-maven-plugin</artifactId>
          <version>2.7.1</version>
          <configuration>
            <outputDirectory>${legal.directory}</outputDirectory>
            <acceptPomPackaging>true</acceptPomPackaging>
            <excludedScopes>test,provided</excludedScopes>
            <failOnMissing>true</failOnMissing>
            <force>true</force>
            <licenseMerges>
              <licenseMerge>Apache-2.0|Apache 2|Apache 2.0|Apache License 2.0|Apache License, Version 2.0</licenseMerge>
              <licenseMerge>Apache-2.0|The Apache License, Version 2.0|The Apache Software License, Version 2.0</licenseMerge>
              <licenseMerge>Apache-2.0|The Apache Software License, version 2.0|Apache Software License - Version 2.0</licenseMerge>
              <licenseMerge>EPL-2.0|EPL 2.0|Eclipse Public License - Version 2.0</licenseMerge>
              <licenseMerge>MIT|MIT license|MIT License</licenseMerge>
            </licenseMerges>
          </configuration>
          <executions>
            <execution>
              <id>third-party</id>
              <phase>prepare-package</phase>
              <goals>
                <goal>add-third-party</goal>
              </goals>
              <configuration>
                <excludedGroups>^io.ackrecovery$</excludedGroups>
                <fileTemplate>${project.basedir}/../distribution/src/main/legal/THIRD-PARTY.ftl</fileTemplate>
              </configuration>
            </execution>
            <execution>
              <id>sbom</id>
              <phase>prepare-package</phase>
              <goals>
                <goal>add-third-party</goal>
              </goals>
              <configuration>
                <fileTemplate>${project.basedir}/../distribution/src/main/legal/sbom.ftl</fileTemplate>
                <thirdPartyFilename>sbom.cdx.json</thirdPartyFilename>
              </configuration>
            </execution>
          </executions>
        </plugin>
        <plugin>
          <groupId>com.diffplug.spotless</groupId>
          <artifactId>spotless-maven-plugin</artifactId>
          <version>3.11.0</version>
          <configuration>
            <java>
              <includes>
                <include>src/*/java/**/*.java</include>
                <!-- They are no modules of this build. -->
                <include>examples/*/src/**/*.java</include>
              </includes>
              <palantirJavaFormat>
                <version>${palantir-java-format.version}</version>
              </palantirJavaFormat>
              <removeUnusedImports/>
              <trimTrailingWhitespace/>
              <endWithNewline/>
            </java>
          </configuration>
        </plugin>
        <plugin>
          <groupId>org.apache.maven.plugins</groupId>
          <artifactId>maven-enforcer-plugin</artifactId>
          <version>3.6.2</version>
          <executions>
            <execution>
              <goals>
                <goal>enforce</goal>
              </goals>
              <configuration>
                <rules>
                  <requireJavaVersion>
                    <version>[17,)</version>
                  </requireJavaVersion>
                  <requireMavenVersion>
                    <version>[3.8.1,)</version>
                  </requireMavenVersion>
                </rules>
              </configuration>
            </execution>
            <execution>
              <!-- The jars of each library work together only in one version. To correct a mix, name the odd artifact in
                bookkeeper-io/pom.xml. -->
              <id>one-version</id>
              <goals>
                <goal>enforce</goal>
              </goals>
              <configuration>
                <skip>${mixed.versions.allowed}</skip>
                <rules>
                  <requireSameVersions>
                    <dependencies>
                      <dependency>com.fasterxml.jackson.core:*</dependency>
                      <dependency>com.fasterxml.jackson.data*:*</dependency>
                      <dependency>com.fasterxml.jackson.module:jackson-module-parameter-names</dependency>
                    </dependencies>
                  </requireSameVersions>
                  <requireSameVersions><dependencies><dependency>com.google.protobuf:*</dependency></dependencies></requireSameVersions>
                  <requireSameVersions><dependencies><dependency>io.grpc:*</dependency></dependencies></requireSameVersions>
                  <requireSameVersions>
                    <dependencies>
                      <dependency>io.netty:netty-buffer</dependency>
                      <dependency>io.netty:netty-co*</dependency>
                      <dependency>io.netty:netty-handler*</dependency>
                      <dependency>io.netty:netty-resolver*</dependency>
                      <dependency>io.netty:netty-transport*</dependency>
                    </dependencies>
                  </requireSameVersions>
                  <requireSameVersions><dependencies><dependency>io.netty:netty-tcnative*</dependency></dependencies></requireSameVersions>
                  <requireSameVersions><dependencies><dependency>io.opentelemetry:opentelemetry-*</dependency></dependencies></requireSameVersions>
                  <requireSameVersions><dependencies><dependency>io.prometheus:prometheus-metrics-*</dependency></dependencies></requireSameVersions>
                  <requireSameVersions><dependencies><dependency>org.apache.bookkeeper*:*</dependency></dependencies></requireSameVersions>
                  <requireSameVersions><dependencies><dependency>org.apache.pekko:*</dependency></dependencies></requireSameVersions>
                  <requireSameVersions><dependencies><dependency>org.apache.pulsar:*</dependency></dependencies></requireSameVersions>
                  <requireSameVersions>
                    <dependencies>
                      <dependency>org.eclipse.jetty:*</dependency>
                      <dependency>org.eclipse.jetty.ee8:*</dependency>
                    </dependencies>
                  </requireSameVersions>
                  <requireSameVersions><dependencies><dependency>org.slf4j:*</dependency></dependencies></requireSameVersions>
                </rules>
              </configuration>
            </execution>
          </executions>
        </plugin>
      </plugins>
    </pluginManagement>
    <plugins>
      <plugin>
        <groupId>org.apache.maven.plugins</groupId>
        <artifactId>maven-enforcer-plugin</artifactId>
      </plugin>
      <plugin>
        <groupId>com.diffplug.spotless</groupId>
        <artifactId>spotless-maven-plugin</artifactId>
      </plugin>
      <plugin>
        <groupId>org.apache.maven.plugins</groupId>
        <artifactId>maven-antrun-plugin</artifactId>
        <executions>
          <execution>
            <!-- Sets build.commit. Without Git it is "unknown", unless the command line sets it. -->
            <id>commit</id>
            <phase>initialize</phase>
            <goals>
              <goal>run</goal>
            </goals>
            <configuration>
              <exportAntProperties>true</exportAntProperties>
              <target>
                <!-- Git must not search upwards: unpacked sources may lie in another repository. -->
                <exec executable="git" dir="${maven.multiModuleProjectDirectory}" failifexecutionfails="false"
                      outputproperty="git.output" errorproperty="git.error" resultproperty="git.result">
                  <arg line="--git-dir=.git describe --always --dirty --abbrev=8 --exclude=*"/>
                </exec>
                <condition property="build.commit" value="${git.output}" else="unknown">
                  <equals arg1="${git.result}" arg2="0"/>
                </condition>
                <!-- An archive is not rebuilt for its manifest alone, so those of another commit must go. -->
                <property name="stamp" value="${project.build.directory}/commit"/>
                <condition property="outdated" value="none" else="*.jar,*.nar,lib/${project.build.finalName}.jar">
                  <resourcecontains resource="${stamp}" substring="[${build.commit}]"/>
                </condition>
                <echo file="${stamp}" message="[${build.commit}]"/>
                <delete dir="${project.build.directory}" includes="${outdated}"/>
              </target>
            </configuration>
          </execution>
        </executions>
      </plugin>
    </plugins>
  </build>

  <profiles>
    <profile>
      <!-- Builds the product without compiling tests. -->
      <id>quick</id>
      <properties>
        <maven.test.skip>true</maven.test.skip>
      </properties>
    </profile>
    <!-- A test that is selected by its name runs even if it is slow. -->
    <profile>
      <id>named-test</id>
      <activation>
        <property>
          <name>test</name>
        </property>
      </activation>
      <properties>
        <excluded.tests>long</excluded.tests>
      </properties>
    </profile>
    <profile>
      <id>named-it</id>
      <activation>
        <property>
          <name>it.test</name>
        </property>
      </activation>
      <properties>
        <excluded.tests>long</excluded.tests>
      </properties>
    </profile>
    <profile>
      <!-- For bin/stage. -->
      <id>stage</id>
      <modules>
        <module>bom</module>
      </modules>
      <build>
        <plugins>
          <plugin>
            <groupId>org.apache.maven.plugins</groupId>
            <artifactId>maven-source-plugin</artifactId>
            <version>3.3.1</version>
            <executions>
              <execution>
                <goals>
                  <goal>jar-no-fork</goal>
                </goals>
              </execution>
            </executions>
          </plugin>
          <plugin>
            <groupId>org.apache.maven.plugins</groupId>
            <artifactId>maven-javadoc-plugin</artifactId>
            <version>3.11.2</version>
            <configuration>
              <!-- A comment says only what the code cannot, so tags may be missing. -->
              <doclint>none</doclint>
              <excludePackageNames>*.internal:*.internal.*</excludePackageNames>
              <notimestamp>true</notimestamp>
              <quiet>true</quiet>
              <detectOfflineLinks>false</detectOfflineLinks>
              <additionalJOptions>
                <additionalJOption>-J-XX:TieredStopAtLevel=1</additionalJOption>
                <additionalJOption>-J-XX:+UseSerialGC</additionalJOption>
              </additionalJOptions>
            </configuration>
            <executions>
              <execution>
                <goals>
                  <goal>jar</goal>
                </goals>
              </execution>
            </executions>
          </plugin>
        </plugins>
      </build>
    </profile>
    <profile>
      <id>long-tests</id>
      <modules>
        <module>it-tests/applications</module>
        <module>it-tests/peer</module>
        <module>it-tests/lines</module>
      </modules>
      <properties>
        <excluded.tests/>
        <long.tests>true</long.tests>
      </properties>
    </profile>
  </profiles>
</project>
