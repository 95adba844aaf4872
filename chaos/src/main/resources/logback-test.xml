<!-- The simulator tells everything by its own trace; the nodes' log lines would only cost time. Logback takes the first file of
     this name before any logback.xml, and the node's test jar has one too; the listener keeps it from saying so at each start. -->
<configuration>
  <statusListener class="ch.qos.logback.core.status.NopStatusListener"/>
  <root level="OFF"/>
</configuration>
