<configuration>
  <statusListener class="ch.qos.logback.core.status.NopStatusListener"/>
  <appender name="STDOUT" class="ch.qos.logback.core.ConsoleAppender">
    <encoder>
      <pattern>%d{HH:mm:ss.SSS} %-5level %logger{20} - %msg%n%ex{short}</pattern>
    </encoder>
  </appender>
  <!-- These tests cause outages. Errors that the libraries log about them are not printed. -->
  <root level="OFF">
    <appender-ref ref="STDOUT"/>
  </root>
</configuration>
