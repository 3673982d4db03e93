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

  <artifactId>ack-recovery-peer-tests</artifactId>
  <name>Ack Recovery: peer-tests</name>
  <description>Pulsar's own published tests, run on brokers that have the plug-in.</description>

  <properties>
    <!-- Versions that Pulsar's tests were compiled with. -->
    <testng.version>7.7.1</testng.version>
    <mockito.version>5.19.0</mockito.version>
    <byte-buddy.version>1.17.7</byte-buddy.version>
    <!-- The mock BookKeeper is not published for 4.2.4. -->
    <testmocks.version>5.0.0-M1</testmocks.version>

    <!-- Like in the other modules, plus OpenTelemetry, whose metrics are tested, and access for Mockito, for rewriting classes, and for the
      clean-up between test classes. -->
    <test.jvm.opens>--add-opens=java.base/java.lang=ALL-UNNAMED ${test.jvm.servers}
      -XX:+EnableDynamicAgentLoading</test.jvm.opens>

    <!--
      Excludes two tests that read the broker's state without waiting for it (apache/pulsar 26116, and one that Pulsar keeps in its
      "quarantine" group). A third expects a subscription to fail until its unload after a failed lookup of its policies. The plug-in
      repeats that lookup, which RetrySettingsIT tests.
    -->
    <pending-ack.tests>PendingAckPersistentTest,!PendingAckPersistentTest#testDeleteUselessLogDataWhenSubCursorMoved,!PendingAckPersistentTest#testGetManagedLegerConfigFailThenUnload,PendingAckInMemoryDeleteTest,!PendingAckInMemoryDeleteTest#txnAckTestBatchAndSharedSubMemoryDeleteTest</pending-ack.tests>
    <!--
      Coordinators and transaction buffers. Excludes two tests that race with the time-outs of their transactions on a busy machine, two that
      expect Pulsar's snapshot processor in a private field, as SegmentAbortedTxnProcessorTest does, and one that does not wait until a topic is
      closed.
    -->
    <transaction.tests>TransactionStablePositionTest,TransactionLowWaterMarkTest,TransactionBufferCloseTest,TransactionMetaStoreAssignmentTest,TransactionCoordinatorClientTest,TopicTransactionBufferTest,!TopicTransactionBufferTest#testCheckDeduplicationFailedWhenCreatePersistentTopic,TopicTransactionBufferRecoverTest,!TopicTransactionBufferRecoverTest#testTopicTransactionBufferDeleteAbort,!TopicTransactionBufferRecoverTest#testTransactionBufferRecoverThrowException,TransactionMetadataStoreServiceTest,!TransactionMetadataStoreServiceTest#testTimeoutTracker,!TransactionMetadataStoreServiceTest#testTimeoutTrackerMultiThreading,TransactionClientConnectTest,TransactionMarkerDeleteTest</transaction.tests>
    <!-- The test classes to run, separated by commas. -->
    <peer.tests>${pending-ack.tests},${transaction.tests}</peer.tests>
  </properties>

  <dependencies>
    <dependency>
      <!-- Runs the integration tests first. Next to each other, tests of both time out on two cores. -->
      <groupId>io.ackrecovery</groupId>
      <artifactId>ack-recovery-it-integration</artifactId>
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
      <groupId>org.apache.pulsar</groupId>
      <artifactId>pulsar-broker</artifactId>
      <scope>test</scope>
    </dependency>
    <dependency>
      <!-- Pulsar's tests. Their dependencies are listed explicitly, because the transitive ones include libraries for many other tests. -->
      <groupId>org.apache.pulsar</groupId>
      <artifactId>pulsar-broker</artifactId>
      <version>${pulsar.version}</version>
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
      <groupId>org.apache.pulsar</groupId>
      <artifactId>pulsar-broker-common</artifactId>
      <version>${pulsar.version}</version>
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
      <groupId>org.apache.pulsar</groupId>
      <artifactId>pulsar-package-core</artifactId>
      <version>${pulsar.version}</version>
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
      <!-- Timeouts and clean-up between the tests. -->
      <groupId>org.apache.pulsar</groupId>
      <artifactId>buildtools</artifactId>
      <version>${pulsar.version}</version>
      <scope>test</scope>
      <exclusions>
        <exclusion>
          <groupId>*</groupId>
          <artifactId>*</artifactId>
        </exclusion>
      </exclusions>
    </dependency>
    <dependency>
      <!-- The mock BookKeeper and ZooKeeper of their brokers. -->
      <groupId>org.apache.pulsar</groupId>
      <artifactId>testmocks</artifactId>
      <version>${testmocks.version}</version>
      <scope>test</scope>
      <exclusions>
        <exclusion>
          <groupId>*</groupId>
          <artifactId>*</artifactId>
        </exclusion>
      </exclusions>
    </dependency>
    <dependency>
      <groupId>org.testng</groupId>
      <artifactId>testng</artifactId>
      <version>${testng.version}</version>
      <scope>test</scope>
    </dependency>
    <dependency>
      <groupId>org.mockito</groupId>
      <artifactId>mockito-core</artifactId>
      <version>${mockito.version}</version>
      <scope>test</scope>
    </dependency>
    <dependency>
      <groupId>net.bytebuddy</groupId>
      <artifactId>byte-buddy</artifactId>
      <version>${byte-buddy.version}</version>
      <scope>test</scope>
    </dependency>
    <dependency>
      <groupId>net.bytebuddy</groupId>
      <artifactId>byte-buddy-agent</artifactId>
      <version>${byte-buddy.version}</version>
      <scope>test</scope>
    </dependency>
    <dependency>
      <groupId>org.awaitility</groupId>
      <artifactId>awaitility</artifactId>
      <scope>test</scope>
    </dependency>
    <dependency>
      <groupId>org.assertj</groupId>
      <artifactId>assertj-core</artifactId>
      <scope>test</scope>
    </dependency>
    <dependency>
      <groupId>io.opentelemetry</groupId>
      <artifactId>opentelemetry-sdk-testing</artifactId>
      <scope>test</scope>
    </dependency>
    <dependency>
      <groupId>ch.qos.logback</groupId>
      <artifactId>logback-classic</artifactId>
      <scope>test</scope>
    </dependency>
  </dependencies>

  <build>
    <plugins>
      <plugin>
        <groupId>org.apache.maven.plugins</groupId>
        <artifactId>maven-failsafe-plugin</artifactId>
        <configuration>
          <!-- The tests wait for brokers half of the time. -->
          <forkCount>2</forkCount>
          <dependenciesToScan>
            <dependency>org.apache.pulsar:pulsar-broker:test-jar:tests</dependency>
          </dependenciesToScan>
          <!-- A test parameter, because includes cannot select methods. -->
          <test>${peer.tests}</test>
          <properties>
            <property>
              <name>listener</name>
              <value>io.ackrecovery.peer.PluginUsageListener,org.apache.pulsar.tests.AnnotationListener,org.apache.pulsar.tests.MockitoCleanupListener</value>
            </property>
            <property>
              <name>usedefaultlisteners</name>
              <value>false</value>
            </property>
          </properties>
          <systemPropertyVariables>
            <!-- A test that only passes when it is repeated counts as failed. -->
            <testRetryCount>0</testRetryCount>
          </systemPropertyVariables>
        </configuration>
      </plugin>
    </plugins>
  </build>

  <profiles>
    <profile>
      <id>test-peer</id>
      <properties>
        <skip.module.its>false</skip.module.its>
      </properties>
    </profile>
    <profile>
      <!-- Runs the tests of Pulsar 4.0. Those of 5.0 need modules that are not published. -->
      <id>peer-4.0</id>
      <properties>
        <peer.tests>${pending-ack.tests}</peer.tests>
        <pulsar.version>${pulsar40.version}</pulsar.version>
        <testmocks.version>${pulsar40.version}</testmocks.version>
        <bookkeeper.version>4.17.2</bookkeeper.version>
        <bouncycastle.version>1.81</bouncycastle.version>
        <netty.version>4.1.128.Final</netty.version>
      </properties>
      <dependencyManagement>
        <dependencies>
          <!-- As in it-tests/lines/pulsar-4.0. -->
          <dependency>
            <groupId>org.apache.pulsar</groupId>
            <artifactId>pulsar-opentelemetry</artifactId>
            <version>4.2.4</version>
          </dependency>
          <dependency>
            <groupId>org.bouncycastle</groupId>
            <artifactId>bcutil-jdk18on</artifactId>
            <version>${bouncycastle.version}</version>
          </dependency>
          <dependency>
            <groupId>org.bouncycastle</groupId>
            <artifactId>bcprov-jdk18on</artifactId>
            <version>${bouncycastle.version}</version>
          </dependency>
        </dependencies>
      </dependencyManagement>
      <dependencies>
        <dependency>
          <groupId>org.apache.pulsar</groupId>
          <artifactId>pulsar-broker</artifactId>
          <scope>test</scope>
          <exclusions>
            <exclusion>
              <groupId>org.apache.logging.log4j</groupId>
              <artifactId>log4j-slf4j2-impl</artifactId>
            </exclusion>
            <exclusion>
              <groupId>*</groupId>
              <artifactId>jetcd-core-shaded</artifactId>
            </exclusion>
          </exclusions>
        </dependency>
      </dependencies>
    </profile>
    <profile>
      <!-- For manual runs of over 20 minutes: all transaction tests that use the provider, even if other tests are skipped. -->
      <id>all-peer-tests</id>
      <properties>
        <peer.tests>PendingAckPersistentTest,PendingAckInMemoryDeleteTest,TransactionConsumeTest,TransactionProduceTest,TransactionTest,AdminApiTransactionTest,TransactionEndToEndTest,TransactionEndToEndWithoutBatchIndexAckTest</peer.tests>
        <test.jvm.memory>-Xmx3g</test.jvm.memory>
        <pulsar.directory>${project.build.directory}/pulsar</pulsar.directory>
      </properties>
      <build>
        <plugins>
          <plugin>
            <groupId>org.apache.maven.plugins</groupId>
            <artifactId>maven-dependency-plugin</artifactId>
            <executions>
              <execution>
                <!-- Some tests read files from their source tree. -->
                <id>certificates</id>
                <phase>pre-integration-test</phase>
                <goals>
                  <goal>unpack-dependencies</goal>
                </goals>
                <configuration>
                  <includeArtifactIds>pulsar-broker</includeArtifactIds>
                  <includeClassifiers>tests</includeClassifiers>
                  <includes>certificate/**</includes>
                  <outputDirectory>${pulsar.directory}/src/test/resources</outputDirectory>
                </configuration>
              </execution>
            </executions>
          </plugin>
          <plugin>
            <groupId>org.apache.maven.plugins</groupId>
            <artifactId>maven-failsafe-plugin</artifactId>
            <configuration>
              <workingDirectory>${pulsar.directory}</workingDirectory>
              <skipTests>false</skipTests>
            </configuration>
          </plugin>
        </plugins>
      </build>
    </profile>
  </profiles>
</project>
