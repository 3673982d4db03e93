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

  <artifactId>ack-recovery-pulsar-4.0</artifactId>
  <name>Ack Recovery: pulsar-4.0</name>

  <properties>
    <pulsar.version>4.0.8</pulsar.version>
    <bookkeeper.version>4.17.2</bookkeeper.version>
    <bouncycastle.version>1.81</bouncycastle.version>
  </properties>

  <dependencyManagement>
    <dependencies>
      <dependency>
        <!-- Not published for 4.0.8. It wraps the OpenTelemetry SDK, which is switched off. -->
        <groupId>org.apache.pulsar</groupId>
        <artifactId>pulsar-opentelemetry</artifactId>
        <version>4.2.4</version>
      </dependency>
      <dependency>
        <!-- Required with a version range, for which each build would ask every repository. -->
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
          <!-- Not published for 4.0.8. Only needed for metadata in etcd. -->
          <groupId>*</groupId>
          <artifactId>jetcd-core-shaded</artifactId>
        </exclusion>
      </exclusions>
    </dependency>
  </dependencies>

  <build>
    <plugins>
      <plugin>
        <groupId>org.apache.maven.plugins</groupId>
        <artifactId>maven-dependency-plugin</artifactId>
        <executions>
          <execution>
            <!-- For TieredStorageIT. Neither is on the class path. -->
            <id>tiered-storage</id>
            <phase>pre-integration-test</phase>
            <goals>
              <goal>copy</goal>
            </goals>
            <configuration>
              <outputDirectory>${project.build.directory}/tiered-storage</outputDirectory>
              <artifactItems>
                <artifactItem>
                  <!-- This jar is the archive of Pulsar's offloader distribution. -->
                  <groupId>org.apache.pulsar</groupId>
                  <artifactId>tiered-storage-jcloud</artifactId>
                  <version>4.0.8</version>
                  <destFileName>jcloud.nar</destFileName>
                </artifactItem>
                <artifactItem>
                  <groupId>org.gaul</groupId>
                  <artifactId>s3proxy</artifactId>
                  <version>2.6.0</version>
                  <classifier>jar-with-dependencies</classifier>
                  <destFileName>s3proxy.jar</destFileName>
                </artifactItem>
              </artifactItems>
            </configuration>
          </execution>
          <execution>
            <!-- For ExtensionsIT of each line, which runs this proxy as a process. -->
            <id>proxy</id>
            <phase>pre-integration-test</phase>
            <goals>
              <goal>copy</goal>
              <goal>build-classpath</goal>
            </goals>
            <configuration>
              <outputDirectory>${project.build.directory}/proxy</outputDirectory>
              <outputFile>${project.build.directory}/proxy/class-path</outputFile>
              <excludeGroupIds>io.ackrecovery</excludeGroupIds>
              <artifactItems>
                <artifactItem>
                  <groupId>org.apache.pulsar</groupId>
                  <artifactId>pulsar-proxy</artifactId>
                  <version>4.0.8</version>
                </artifactItem>
                <artifactItem>
                  <groupId>org.eclipse.jetty</groupId>
                  <artifactId>jetty-proxy</artifactId>
                  <version>9.4.58.v20250814</version>
                </artifactItem>
                <artifactItem>
                  <groupId>com.github.seancfoley</groupId>
                  <artifactId>ipaddress</artifactId>
                  <version>5.5.0</version>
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
            <ackrecovery.it.tiered>${project.build.directory}/tiered-storage</ackrecovery.it.tiered>
            <!-- Otherwise the gateway adds up to 40 ms to each answer. -->
            <sun.net.httpserver.nodelay>true</sun.net.httpserver.nodelay>
          </systemPropertyVariables>
          <environmentVariables>
            <ACCESS_KEY_ID>test-key</ACCESS_KEY_ID>
            <ACCESS_KEY_SECRET>test-secret</ACCESS_KEY_SECRET>
            <AWS_EC2_METADATA_DISABLED>true</AWS_EC2_METADATA_DISABLED>
            <AWS_CSM_ENABLED>false</AWS_CSM_ENABLED>
          </environmentVariables>
        </configuration>
      </plugin>
    </plugins>
  </build>

  <profiles>
    <profile>
      <id>test-4.0</id>
      <properties>
        <skip.module.its>false</skip.module.its>
      </properties>
    </profile>
    <profile>
      <!-- For .ci/pulsar. The plug-in itself is built as always. -->
      <id>other-4.0</id>
      <properties>
        <pulsar.version>${other.pulsar}</pulsar.version>
        <bookkeeper.version>${other.bookkeeper}</bookkeeper.version>
      </properties>
      <dependencies>
        <dependency>
          <!-- The proxy of 4.0.8 does not run with the Jetty of later releases. -->
          <groupId>org.apache.pulsar</groupId>
          <artifactId>pulsar-proxy</artifactId>
          <version>${other.pulsar}</version>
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
  </profiles>
</project>
