<?xml version="1.0" encoding="UTF-8"?>
<!-- .ci/pulsar makes a pom.xml of this, with the jars of a Pulsar installation as its dependencies. -->
<project xmlns="http://maven.apache.org/POM/4.0.0">
  <modelVersion>4.0.0</modelVersion>
  <parent>
    <groupId>io.ackrecovery</groupId>
    <artifactId>ack-recovery-lines</artifactId>
    <version>@VERSION@</version>
  </parent>

  <artifactId>ack-recovery-pulsar-installed</artifactId>
  <name>Ack Recovery: an installed Pulsar</name>

  <properties>
    <installed.java>17</installed.java>
    <maven.compiler.release>${installed.java}</maven.compiler.release>
  </properties>

  <dependencies>
  </dependencies>

  <build>
    <plugins>
      <plugin>
        <groupId>org.codehaus.mojo</groupId>
        <artifactId>build-helper-maven-plugin</artifactId>
        <version>3.6.1</version>
        <executions>
          <execution>
            <id>tests-of-the-line</id>
            <phase>generate-test-sources</phase>
            <goals>
              <goal>add-test-source</goal>
            </goals>
            <configuration>
              <sources>
                <source>../pulsar-${installed.line}/src/test/java</source>
              </sources>
            </configuration>
          </execution>
        </executions>
      </plugin>
      <plugin>
        <groupId>org.apache.maven.plugins</groupId>
        <artifactId>maven-failsafe-plugin</artifactId>
        <configuration>
          <systemPropertyVariables>
            <ackrecovery.pulsar>${other.pulsar}</ackrecovery.pulsar>
          </systemPropertyVariables>
        </configuration>
      </plugin>
    </plugins>
  </build>

  <profiles>
    <profile>
      <id>test-installed</id>
      <properties>
        <skip.module.its>false</skip.module.its>
      </properties>
    </profile>
  </profiles>
</project>
