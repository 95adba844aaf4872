<?xml version="1.0" encoding="UTF-8"?>
<project xmlns="http://maven.apache.org/POM/4.0.0" xmlns:xsi="http://www.w3.org/2001/XMLSchema-instance" xsi:schemaLocation="http://maven.apache.org/POM/4.0.0 http://maven.apache.org/xsd/maven-4.0.0.xsd">
  <modelVersion>4.0.0</modelVersion>
  <parent>
    <groupId>io.gramme</groupId>
    <artifactId>gramme</artifactId>
    <version>${revision}</version>
    <relativePath>../../pom.xml</relativePath>
  </parent>
  <artifactId>gramme-conformance</artifactId>
  <name>Gramme conformance</name>
  <description>Checks each client against real nodes behind a fault proxy. Not shipped.</description>

  <dependencies>
    <dependency>
      <!-- The testkit's jar contains the node, but its classes directory does not. -->
      <groupId>io.gramme</groupId>
      <artifactId>gramme-node</artifactId>
    </dependency>
    <dependency>
      <groupId>io.gramme</groupId>
      <artifactId>gramme-testkit</artifactId>
    </dependency>
    <dependency>
      <groupId>io.gramme</groupId>
      <artifactId>gramme-client</artifactId>
    </dependency>
    <dependency>
      <groupId>com.fasterxml.jackson.core</groupId>
      <artifactId>jackson-databind</artifactId>
    </dependency>
    <dependency>
      <groupId>org.yaml</groupId>
      <artifactId>snakeyaml</artifactId>
    </dependency>
  </dependencies>
</project>
