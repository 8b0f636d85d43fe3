<!-- By default, Nacos logs several lines for each call, and its threads wait for each other to write them. -->
<configuration>
  <appender name="console" class="ch.qos.logback.core.ConsoleAppender">
    <encoder><pattern>%level %logger %msg%n</pattern></encoder>
  </appender>
  <logger name="com.alibaba" level="ERROR" />
  <logger name="com.alipay" level="ERROR" />
  <root level="WARN"><appender-ref ref="console" /></root>
</configuration>
