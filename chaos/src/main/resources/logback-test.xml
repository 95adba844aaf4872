<!-- The simulator tells everything by its own trace; the nodes' log lines would only cost time. Logback takes the first file of
     this name before any logback.xml, and the node's test jar has one too. -->
<configuration>
  <root level="OFF"/>
</configuration>
