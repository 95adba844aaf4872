<!-- Logging is off because the simulator has its own trace. Logback prefers the first file of this name to any logback.xml.
     The node's test jar has one too; the listener suppresses the resulting warning at each start. -->
<configuration>
  <statusListener class="ch.qos.logback.core.status.NopStatusListener"/>
  <root level="OFF"/>
</configuration>
