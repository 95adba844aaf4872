<?xml version="1.0" encoding="UTF-8"?>
<project xmlns="http://maven.apache.org/POM/4.0.0" xmlns:xsi="http://www.w3.org/2001/XMLSchema-instance" xsi:schemaLocation="http://maven.apache.org/POM/4.0.0 http://maven.apache.org/xsd/maven-4.0.0.xsd">
  <modelVersion>4.0.0</modelVersion>
  <parent>
    <groupId>io.gramme</groupId>
    <artifactId>gramme</artifactId>
    <version>${revision}</version>
    <relativePath>../../pom.xml</relativePath>
  </parent>
  <artifactId>gramme-bom</artifactId>
  <packaging>pom</packaging>
  <name>Gramme BOM</name>
  <description>Aligns the versions of the Gramme artifacts that applications use. Manages no third-party libraries.</description>

  <properties>
    <gramme.published>bom</gramme.published>
  </properties>

  <dependencyManagement>
    <dependencies>
      <dependency>
        <groupId>io.gramme</groupId>
        <artifactId>gramme-client</artifactId>
        <version>${project.version}</version>
      </dependency>
      <dependency>
        <groupId>io.gramme</groupId>
        <artifactId>gramme-common</artifactId>
        <version>${project.version}</version>
      </dependency>
      <dependency>
        <groupId>io.gramme</groupId>
        <artifactId>gramme-ring</artifactId>
        <version>${project.version}</version>
      </dependency>
      <dependency>
        <groupId>io.gramme</groupId>
        <artifactId>gramme-spring-boot-starter</artifactId>
        <version>${project.version}</version>
      </dependency>
      <dependency>
        <groupId>io.gramme</groupId>
        <artifactId>gramme-testkit</artifactId>
        <version>${project.version}</version>
      </dependency>
    </dependencies>
  </dependencyManagement>

  <build>
    <plugins>
      <plugin>
        <groupId>org.codehaus.mojo</groupId>
        <artifactId>flatten-maven-plugin</artifactId>
        <configuration>
          <pomElements>
            <dependencies>remove</dependencies>
            <properties>remove</properties>
          </pomElements>
        </configuration>
      </plugin>
    </plugins>
  </build>
</project>
