<?xml version="1.0" encoding="UTF-8"?>
<!-- Each event is one line on standard error. Under systemd, it is an entry of journald instead. -->
<configuration>
    <statusListener class="ch.qos.logback.core.status.NopStatusListener"/>
    <conversionRule conversionWord="plain" class="org.fulcrum.runtime.log.LogText"/>
    <appender name="line" class="org.fulcrum.runtime.linux.journald.JournaldAppender">
        <message>%plain(%msg%n%ex{6}){}%nopex</message>
    </appender>
    <!-- Unknown senders can cause log events of JGroups. Each is one line of limited length, without a stack trace. -->
    <appender name="short" class="org.fulcrum.runtime.linux.journald.JournaldAppender">
        <filter class="org.fulcrum.runtime.log.LogFlood"/>
        <message>%plain(%.-400msg %ex{short}){}%nopex</message>
    </appender>
    <logger name="org.jgroups" level="WARN" additivity="false">
        <appender-ref ref="short"/>
    </logger>
    <!-- These classes extend protocols of JGroups, which log with the name of the subclass. -->
    <logger name="org.fulcrum.runtime.cluster.group.SiteRelay" level="WARN" additivity="false">
        <appender-ref ref="short"/>
    </logger>
    <logger name="org.fulcrum.runtime.cluster.group.GroupMerge" level="WARN" additivity="false">
        <appender-ref ref="short"/>
    </logger>
    <logger name="oshi" level="ERROR"/>
    <root level="INFO">
        <appender-ref ref="line"/>
    </root>
</configuration>
