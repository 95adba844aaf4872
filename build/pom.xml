<?xml version="1.0" encoding="UTF-8"?>
<project xmlns="http://maven.apache.org/POM/4.0.0" xmlns:xsi="http://www.w3.org/2001/XMLSchema-instance" xsi:schemaLocation="http://maven.apache.org/POM/4.0.0 http://maven.apache.org/xsd/maven-4.0.0.xsd">
  <modelVersion>4.0.0</modelVersion>
  <parent>
    <groupId>io.gramme</groupId>
    <artifactId>gramme</artifactId>
    <version>${revision}</version>
  </parent>
  <artifactId>gramme-build</artifactId>
  <packaging>pom</packaging>
  <name>Gramme style checks</name>
  <description>Runs Checkstyle on the sources of all modules. It needs no classes, so it runs in parallel with compilation.</description>

  <dependencies>
    <dependency>
      <!-- Only sets the build order: this module then runs while the node compiles on a single core. -->
      <groupId>io.gramme</groupId>
      <artifactId>gramme-client</artifactId>
      <scope>provided</scope>
    </dependency>
  </dependencies>

  <build>
    <plugins>
      <plugin>
        <groupId>org.apache.maven.plugins</groupId>
        <artifactId>maven-checkstyle-plugin</artifactId>
        <version>3.6.0</version>
        <dependencies>
          <dependency>
            <groupId>com.puppycrawl.tools</groupId>
            <artifactId>checkstyle</artifactId>
            <version>${checkstyle.version}</version>
          </dependency>
        </dependencies>
        <executions>
          <execution>
            <id>sizes</id>
            <phase>verify</phase>
            <goals>
              <goal>check</goal>
            </goals>
            <configuration>
              <configLocation>${project.basedir}/checkstyle.xml</configLocation>
              <suppressionsLocation>${project.basedir}/suppressions.xml</suppressionsLocation>
              <suppressionsFileExpression>checkstyle.suppressions.file</suppressionsFileExpression>
              <sourceDirectories>
                <sourceDirectory>${gramme.root}</sourceDirectory>
              </sourceDirectories>
              <includes>*/src/*/java/**/*.java,*/*/src/*/java/**/*.java</includes>
              <violationSeverity>warning</violationSeverity>
              <consoleOutput>true</consoleOutput>
            </configuration>
          </execution>
        </executions>
      </plugin>
    </plugins>
  </build>
</project>
