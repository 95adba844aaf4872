<?xml version="1.0" encoding="UTF-8"?>
<project xmlns="http://maven.apache.org/POM/4.0.0" xmlns:xsi="http://www.w3.org/2001/XMLSchema-instance" xsi:schemaLocation="http://maven.apache.org/POM/4.0.0 http://maven.apache.org/xsd/maven-4.0.0.xsd">
  <modelVersion>4.0.0</modelVersion>
  <parent>
    <groupId>io.gramme</groupId>
    <artifactId>gramme</artifactId>
    <version>${revision}</version>
  </parent>
  <artifactId>gramme-gossip</artifactId>
  <name>Gramme gossip</name>
  <description>Gossip membership and failure detection: SWIM with Lifeguard as a pure state machine. Depends only on the JDK and gramme-common.</description>

  <properties>
    <gramme.test.compiler/>
  </properties>

  <dependencies>
    <dependency>
      <groupId>io.gramme</groupId>
      <artifactId>gramme-common</artifactId>
    </dependency>
  </dependencies>

</project>
