<?xml version="1.0" encoding="UTF-8"?>
<project xmlns="http://maven.apache.org/POM/4.0.0" xmlns:xsi="http://www.w3.org/2001/XMLSchema-instance" xsi:schemaLocation="http://maven.apache.org/POM/4.0.0 http://maven.apache.org/xsd/maven-4.0.0.xsd">
  <modelVersion>4.0.0</modelVersion>
  <parent>
    <groupId>io.gramme</groupId>
    <artifactId>gramme</artifactId>
    <version>${revision}</version>
  </parent>
  <artifactId>gramme-testkit</artifactId>
  <name>Gramme testkit</name>
  <description>A JUnit 5 extension that gives a test a running cluster.</description>

  <properties>
    <gramme.published>ossrh</gramme.published>
  </properties>

  <dependencies>
    <dependency>
      <!-- Applications do not inherit the node and its libraries, because the jar contains them. -->
      <groupId>io.gramme</groupId>
      <artifactId>gramme-node</artifactId>
      <optional>true</optional>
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
      <groupId>org.junit.jupiter</groupId>
      <artifactId>junit-jupiter-api</artifactId>
      <scope>compile</scope>
    </dependency>
  </dependencies>

  <build>
    <plugins>
      <plugin>
        <groupId>org.apache.maven.plugins</groupId>
        <artifactId>maven-failsafe-plugin</artifactId>
        <configuration>
          <systemPropertyVariables>
            <!-- Loading the flight recorder stalls the client's event loops, for seconds if the nodes saturate the CPU. -->
            <io.netty.jfr.enabled>false</io.netty.jfr.enabled>
          </systemPropertyVariables>
        </configuration>
      </plugin>
      <plugin>
        <!-- chaos/system and bench use the fixtures of this module's tests. -->
        <groupId>org.apache.maven.plugins</groupId>
        <artifactId>maven-jar-plugin</artifactId>
        <configuration>
          <!-- Otherwise the libraries of an earlier build would stay in the jar. -->
          <forceCreation>true</forceCreation>
        </configuration>
        <executions>
          <execution>
            <goals>
              <goal>test-jar</goal>
            </goals>
          </execution>
        </executions>
      </plugin>
      <plugin>
        <!-- Nests the node's jars in this one, where an application's dependency management cannot change them. They
             stay out of the classes directory, so that no test of this build runs an outdated node. See ClassPath. -->
        <groupId>org.apache.maven.plugins</groupId>
        <artifactId>maven-antrun-plugin</artifactId>
        <executions>
          <execution>
            <id>node</id>
            <phase>package</phase>
            <goals>
              <goal>run</goal>
            </goals>
            <configuration>
              <target>
                <zip destfile="${project.build.directory}/${project.build.finalName}.jar" update="true" compress="false" keepcompression="true" modificationtime="2026-01-01T00:00:00">
                  <mappedresources>
                    <restrict>
                      <path refid="maven.runtime.classpath"/>
                      <name name="*.jar"/>
                      <not>
                        <name regex="(junit|opentest4j|apiguardian|gramme-client)-[^/]*$" handledirsep="true"/>
                      </not>
                    </restrict>
                    <chainedmapper>
                      <flattenmapper/>
                      <globmapper from="*" to="META-INF/gramme-node/*"/>
                    </chainedmapper>
                  </mappedresources>
                </zip>
              </target>
            </configuration>
          </execution>
        </executions>
      </plugin>
    </plugins>
  </build>
</project>
