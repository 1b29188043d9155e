<?xml version="1.0" encoding="UTF-8"?>
<!-- Each event is one line on standard error. A service manager can add its own fields. -->
<configuration>
    <statusListener class="ch.qos.logback.core.status.NopStatusListener"/>
    <conversionRule conversionWord="plain" class="org.fulcrum.runtime.node.LogText"/>
    <appender name="line" class="ch.qos.logback.core.ConsoleAppender">
        <target>System.err</target>
        <encoder>
            <pattern>%d{"yyyy-MM-dd'T'HH:mm:ss.SSSXXX"} %-5level %logger{0}: %plain(%msg%n%ex{6}){}%nopex%n</pattern>
        </encoder>
    </appender>
    <!-- Unknown senders can cause log events of JGroups. Each is one line of limited length, without a stack trace. -->
    <appender name="short" class="ch.qos.logback.core.ConsoleAppender">
        <target>System.err</target>
        <filter class="org.fulcrum.runtime.node.LogFlood"/>
        <encoder>
            <pattern>%d{"yyyy-MM-dd'T'HH:mm:ss.SSSXXX"} %-5level %logger{0}: %plain(%.-400msg %ex{short}){}%nopex%n</pattern>
        </encoder>
    </appender>
    <logger name="org.jgroups" level="WARN" additivity="false">
        <appender-ref ref="short"/>
    </logger>
    <logger name="oshi" level="ERROR"/>
    <root level="INFO">
        <appender-ref ref="line"/>
    </root>
</configuration>
