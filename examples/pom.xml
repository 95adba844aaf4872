<?xml version="1.0" encoding="UTF-8"?>
<project xmlns="http://maven.apache.org/POM/4.0.0" xmlns:xsi="http://www.w3.org/2001/XMLSchema-instance" xsi:schemaLocation="http://maven.apache.org/POM/4.0.0 http://maven.apache.org/xsd/maven-4.0.0.xsd">
  <modelVersion>4.0.0</modelVersion>
  <parent>
    <groupId>io.gramme</groupId>
    <artifactId>gramme</artifactId>
    <version>${revision}</version>
  </parent>
  <artifactId>gramme-examples</artifactId>
  <name>Gramme examples</name>
  <description>Example applications.</description>

  <properties>
    <lucene.version>10.6.1</lucene.version>
  </properties>

  <dependencies>
    <dependency>
      <groupId>io.gramme</groupId>
      <artifactId>gramme-client</artifactId>
    </dependency>
    <dependency>
      <groupId>org.apache.lucene</groupId>
      <artifactId>lucene-core</artifactId>
      <version>${lucene.version}</version>
    </dependency>
    <dependency>
      <groupId>net.javacrumbs.shedlock</groupId>
      <artifactId>shedlock-core</artifactId>
      <version>${shedlock.version}</version>
    </dependency>
    <dependency>
      <groupId>net.javacrumbs.shedlock</groupId>
      <artifactId>shedlock-test-support</artifactId>
      <version>${shedlock.version}</version>
      <scope>test</scope>
    </dependency>
    <dependency>
      <!-- The testkit's jar contains the node, but its classes directory does not. -->
      <groupId>io.gramme</groupId>
      <artifactId>gramme-node</artifactId>
      <scope>test</scope>
    </dependency>
    <dependency>
      <groupId>io.gramme</groupId>
      <artifactId>gramme-testkit</artifactId>
      <scope>test</scope>
    </dependency>
    <dependency>
      <!-- Applications need this module if their JSON values contain java.time types. -->
      <groupId>com.fasterxml.jackson.datatype</groupId>
      <artifactId>jackson-datatype-jsr310</artifactId>
      <scope>test</scope>
    </dependency>
  </dependencies>

  <build>
    <plugins>
      <plugin>
        <groupId>org.apache.maven.plugins</groupId>
        <artifactId>maven-failsafe-plugin</artifactId>
        <configuration>
          <systemPropertyVariables>
            <!-- Loading the flight recorder stalls event loops, for seconds if the nodes saturate the CPU. -->
            <io.netty.jfr.enabled>false</io.netty.jfr.enabled>
          </systemPropertyVariables>
        </configuration>
      </plugin>
    </plugins>
  </build>
</project>
