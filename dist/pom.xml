<?xml version="1.0" encoding="UTF-8"?>
<project xmlns="http://maven.apache.org/POM/4.0.0" xmlns:xsi="http://www.w3.org/2001/XMLSchema-instance" xsi:schemaLocation="http://maven.apache.org/POM/4.0.0 http://maven.apache.org/xsd/maven-4.0.0.xsd">
  <modelVersion>4.0.0</modelVersion>
  <parent>
    <groupId>io.gramme</groupId>
    <artifactId>gramme</artifactId>
    <version>${revision}</version>
  </parent>
  <artifactId>gramme-dist</artifactId>
  <packaging>pom</packaging>
  <name>Gramme distribution</name>
  <description>Assembles the node and the CLI in target/gramme (bin, lib, conf). Contains no code (docs/adr/0018). The release profile builds the packages.</description>

  <properties>
    <gramme.home>${project.build.directory}/gramme</gramme.home>
    <gramme.archive>true</gramme.archive>
    <!-- The launcher sets this to none, because only a distribution that is passed on needs the libraries' licences. -->
    <gramme.licenses.phase>package</gramme.licenses.phase>
    <!-- The groups of the libraries that only backups use. They go to lib/backup, off the node's class path. -->
    <gramme.backup.groups>software.amazon,org.reactivestreams,com.google.crypto.tink,com.google.protobuf,com.google.code.gson</gramme.backup.groups>
  </properties>

  <dependencies>
    <dependency>
      <groupId>io.gramme</groupId>
      <artifactId>gramme-node</artifactId>
    </dependency>
    <dependency>
      <groupId>io.gramme</groupId>
      <artifactId>gramme-cli</artifactId>
      <version>${project.version}</version>
    </dependency>
    <dependency>
      <groupId>io.gramme</groupId>
      <artifactId>gramme-backup</artifactId>
      <!-- This jar contains only annotations. -->
      <exclusions>
        <exclusion>
          <groupId>software.amazon.awssdk</groupId>
          <artifactId>annotations</artifactId>
        </exclusion>
      </exclusions>
    </dependency>
  </dependencies>

  <build>
    <!-- Also with -Dquick: this module compiles nothing, and scripts expect one path. -->
    <directory>${project.basedir}/target</directory>
    <plugins>
      <plugin>
        <groupId>org.apache.maven.plugins</groupId>
        <artifactId>maven-dependency-plugin</artifactId>
        <executions>
          <execution>
            <id>lib</id>
            <phase>package</phase>
            <goals>
              <goal>copy-dependencies</goal>
            </goals>
            <configuration>
              <includeScope>runtime</includeScope>
              <excludeGroupIds>${gramme.backup.groups}</excludeGroupIds>
              <outputDirectory>${gramme.home}/lib</outputDirectory>
              <overWriteSnapshots>true</overWriteSnapshots>
            </configuration>
          </execution>
          <execution>
            <id>lib-backup</id>
            <phase>package</phase>
            <goals>
              <goal>copy-dependencies</goal>
            </goals>
            <configuration>
              <includeScope>runtime</includeScope>
              <includeGroupIds>${gramme.backup.groups}</includeGroupIds>
              <outputDirectory>${gramme.home}/lib/backup</outputDirectory>
            </configuration>
          </execution>
          <execution>
            <!-- Extracts the licence files from the libraries' jars. -->
            <id>licenses</id>
            <phase>${gramme.licenses.phase}</phase>
            <goals>
              <goal>unpack-dependencies</goal>
            </goals>
            <configuration>
              <includeScope>runtime</includeScope>
              <excludeGroupIds>io.gramme</excludeGroupIds>
              <includes>META-INF/LICENSE*,META-INF/NOTICE*,META-INF/*-LICENSE,META-INF/license/*</includes>
              <outputDirectory>${gramme.home}/licenses</outputDirectory>
              <markersDirectory>${gramme.home}/licenses/done</markersDirectory>
              <useSubDirectoryPerArtifact>true</useSubDirectoryPerArtifact>
              <stripVersion>true</stripVersion>
            </configuration>
          </execution>
        </executions>
      </plugin>
      <plugin>
        <!-- Generates THIRD-PARTY.txt. The build fails if a library's licence is missing or not listed here. -->
        <groupId>org.codehaus.mojo</groupId>
        <artifactId>license-maven-plugin</artifactId>
        <version>2.11.1</version>
        <executions>
          <execution>
            <id>third-party</id>
            <phase>${gramme.licenses.phase}</phase>
            <goals>
              <goal>add-third-party</goal>
            </goals>
            <configuration>
              <acceptPomPackaging>true</acceptPomPackaging>
              <outputDirectory>${gramme.home}</outputDirectory>
              <fileTemplate>${project.basedir}/packages/third-party.ftl</fileTemplate>
              <excludedScopes>test</excludedScopes>
              <excludedGroups>^io\.gramme</excludedGroups>
              <failOnMissing>true</failOnMissing>
              <failOnBlacklist>true</failOnBlacklist>
              <!-- Each licence with the aliases used in POMs. Its text is in src/licenses or in the library's jar. -->
              <licenseMerges>
                <licenseMerge>Apache-2.0|Apache License 2.0|Apache License, Version 2.0|The Apache License, Version 2.0|The Apache Software License, Version 2.0|The Apache Software License, version 2.0</licenseMerge>
                <licenseMerge>BSD-2-Clause|BSD 2-Clause License</licenseMerge>
                <licenseMerge>BSD-3-Clause|3-Clause BSD License|The BSD License</licenseMerge>
                <licenseMerge>CC0-1.0|Public Domain, per Creative Commons CC0</licenseMerge>
                <licenseMerge>EPL-2.0|Eclipse Public License - v 2.0</licenseMerge>
              </licenseMerges>
              <includedLicenses>
                <includedLicense>Apache-2.0</includedLicense>
                <includedLicense>BSD-2-Clause</includedLicense>
                <includedLicense>BSD-3-Clause</includedLicense>
                <includedLicense>Bouncy Castle Licence</includedLicense>
                <includedLicense>CC0-1.0</includedLicense>
                <includedLicense>EPL-2.0</includedLicense>
                <includedLicense>LGPL-2.1-only</includedLicense>
                <includedLicense>MIT</includedLicense>
                <includedLicense>MIT-0</includedLicense>
              </includedLicenses>
            </configuration>
          </execution>
        </executions>
      </plugin>
      <plugin>
        <groupId>org.apache.maven.plugins</groupId>
        <artifactId>maven-antrun-plugin</artifactId>
        <executions>
          <execution>
            <id>clear</id>
            <phase>prepare-package</phase>
            <goals>
              <goal>run</goal>
            </goals>
            <configuration>
              <target>
                <!-- Otherwise a jar from an older version would stay on the class path. -->
                <delete dir="${gramme.home}" quiet="true"/>
              </target>
            </configuration>
          </execution>
          <execution>
            <id>folder</id>
            <phase>package</phase>
            <goals>
              <goal>run</goal>
            </goals>
            <configuration>
              <target xmlns:if="ant:if">
                <delete includeemptydirs="true">
                  <fileset dir="${gramme.home}/licenses" erroronmissingdir="false">
                    <or>
                      <filename name="done/**"/>
                      <and>
                        <type type="dir"/>
                        <size value="0"/>
                      </and>
                    </or>
                  </fileset>
                </delete>
                <move file="${gramme.home}/lib/gramme-cli-${project.version}.jar" tofile="${gramme.home}/lib/gramme-cli.jar"/>
                <move file="${gramme.home}/lib/gramme-backup-${project.version}.jar" todir="${gramme.home}/lib/backup"/>
                <!-- A node loads these copies, so that its temporary directory may be mounted noexec. -->
                <unzip src="${gramme.home}/lib/zstd-jni-${zstd.version}.jar" dest="${gramme.home}/lib/native" failOnEmptyArchive="true">
                  <patternset includes="linux/amd64/*.so,linux/aarch64/*.so,darwin/*/*.dylib"/>
                  <chainedmapper>
                    <regexpmapper from="^(\w+)/(\w+)/libzstd-jni-.*\.(so|dylib)$$" to="\1-\2/libzstd-jni.\3"/>
                    <filtermapper>
                      <replacestring from="x86_64" to="amd64"/>
                    </filtermapper>
                  </chainedmapper>
                </unzip>
                <fail message="lib/native must have zstd-jni's library for Linux and macOS, on x86-64 and ARM.">
                  <condition>
                    <resourcecount when="ne" count="4">
                      <fileset dir="${gramme.home}/lib/native" includes="linux-*64/libzstd-jni.so,darwin-a*64/libzstd-jni.dylib"/>
                    </resourcecount>
                  </condition>
                </fail>
                <!-- This path also follows the jars' manifests, as the node's JVM does. -->
                <path id="node">
                  <fileset dir="${gramme.home}/lib" includes="*.jar"/>
                </path>
                <fail message="The node's class path contains a library of the backups, which belongs in lib/backup.">
                  <condition>
                    <or>
                      <available classpathref="node" resource="io/gramme/backup/store/ObjectStore.class"/>
                      <available classpathref="node" resource="com/google/crypto/tink/Aead.class"/>
                      <available classpathref="node" resource="software/amazon/awssdk/core/SdkClient.class"/>
                    </or>
                  </condition>
                </fail>
                <copy todir="${gramme.home}">
                  <fileset dir="${project.basedir}/src"/>
                  <fileset dir="${gramme.root}" includes="LICENSE"/>
                </copy>
                <chmod file="${gramme.home}/bin/gramme" perm="755"/>
                <!-- Archives the classes that common commands load (docs/adr/0018). -->
                <exec if:true="${gramme.archive}" executable="${gramme.home}/bin/gramme" failonerror="false" resultproperty="training" output="${project.build.directory}/archive.log" error="${project.build.directory}/archive.log">
                  <env key="GRAMME_MAKE_ARCHIVE" value="1"/>
                  <env key="JAVA_HOME" value="${java.home}"/>
                </exec>
                <exec executable="${gramme.home}/bin/gramme" failonerror="true">
                  <env key="JAVA_HOME" value="${java.home}"/>
                  <arg line="man -q --to"/>
                  <arg value="${gramme.home}/share/man/man1"/>
                </exec>
                <!-- The launcher compares this file's timestamp with the sources. -->
                <touch file="${gramme.home}/built"/>
              </target>
            </configuration>
          </execution>
        </executions>
      </plugin>
    </plugins>
  </build>

  <profiles>
    <profile>
      <!-- Used by build/release to build all release artifacts in target/release. -->
      <id>release</id>
      <properties>
        <gramme.release>${project.build.directory}/release</gramme.release>
        <gramme.home>${project.build.directory}/gramme-${project.version}</gramme.home>
        <!-- Class archives are valid only for one directory and one JVM. -->
        <gramme.archive>false</gramme.archive>
        <gramme.deb>${project.build.directory}/deb</gramme.deb>
      </properties>
      <build>
        <plugins>
          <plugin>
            <groupId>org.apache.maven.plugins</groupId>
            <artifactId>maven-assembly-plugin</artifactId>
            <executions>
              <execution>
                <id>tar</id>
                <!-- Runs after the distribution directory is complete. -->
                <phase>verify</phase>
                <goals>
                  <goal>single</goal>
                </goals>
                <configuration>
                  <attach>false</attach>
                  <appendAssemblyId>false</appendAssemblyId>
                  <finalName>gramme-${project.version}</finalName>
                  <outputDirectory>${gramme.release}</outputDirectory>
                  <descriptors>
                    <descriptor>packages/tar.xml</descriptor>
                  </descriptors>
                  <tarLongFileMode>posix</tarLongFileMode>
                </configuration>
              </execution>
            </executions>
          </plugin>
          <plugin>
            <groupId>org.cyclonedx</groupId>
            <artifactId>cyclonedx-maven-plugin</artifactId>
            <version>2.9.3</version>
            <executions>
              <execution>
                <id>bill-of-materials</id>
                <phase>package</phase>
                <goals>
                  <goal>makeBom</goal>
                </goals>
                <configuration>
                  <skipAttach>true</skipAttach>
                  <skipNotDeployed>false</skipNotDeployed>
                  <outputFormat>json</outputFormat>
                  <outputDirectory>${gramme.release}</outputDirectory>
                  <outputName>gramme-${project.version}.cdx</outputName>
                </configuration>
              </execution>
            </executions>
          </plugin>
          <plugin>
            <groupId>org.apache.maven.plugins</groupId>
            <artifactId>maven-antrun-plugin</artifactId>
            <executions>
              <execution>
                <id>stage</id>
                <phase>package</phase>
                <goals>
                  <goal>run</goal>
                </goals>
                <configuration>
                  <target>
                    <ant antfile="${project.basedir}/packages/release.xml" target="stage"/>
                  </target>
                </configuration>
              </execution>
              <execution>
                <id>finish</id>
                <phase>verify</phase>
                <goals>
                  <goal>run</goal>
                </goals>
                <configuration>
                  <target>
                    <ant antfile="${project.basedir}/packages/release.xml" target="finish"/>
                  </target>
                </configuration>
              </execution>
            </executions>
          </plugin>
          <plugin>
            <groupId>org.vafer</groupId>
            <artifactId>jdeb</artifactId>
            <version>1.15</version>
            <executions>
              <execution>
                <id>deb</id>
                <phase>package</phase>
                <goals>
                  <goal>jdeb</goal>
                </goals>
                <configuration>
                  <skipPOMs>false</skipPOMs>
                  <attach>false</attach>
                  <changesEnabled>false</changesEnabled>
                  <compression>gzip</compression>
                  <deb>${gramme.release}/gramme_[[version]]_all.deb</deb>
                  <controlDir>${project.basedir}/packages/deb/control</controlDir>
                  <dataSet>
                    <data>
                      <type>directory</type>
                      <src>${gramme.deb}</src>
                      <excludes>usr/lib/gramme/bin/**,etc/gramme/gramme.yaml</excludes>
                      <mapper>
                        <type>perm</type>
                        <filemode>644</filemode>
                        <dirmode>755</dirmode>
                        <user>root</user>
                        <group>root</group>
                      </mapper>
                    </data>
                    <data>
                      <type>file</type>
                      <src>${gramme.deb}/usr/lib/gramme/bin/gramme</src>
                      <dst>/usr/lib/gramme/bin/gramme</dst>
                      <mapper>
                        <type>perm</type>
                        <filemode>755</filemode>
                        <user>root</user>
                        <group>root</group>
                      </mapper>
                    </data>
                    <data>
                      <type>link</type>
                      <linkName>/usr/bin/gramme</linkName>
                      <linkTarget>../lib/gramme/bin/gramme</linkTarget>
                      <symlink>true</symlink>
                    </data>
                    <data>
                      <type>file</type>
                      <src>${gramme.deb}/etc/gramme/gramme.yaml</src>
                      <dst>/etc/gramme/gramme.yaml</dst>
                      <conffile>true</conffile>
                      <mapper>
                        <type>perm</type>
                        <filemode>644</filemode>
                        <user>root</user>
                        <group>root</group>
                      </mapper>
                    </data>
                    <data>
                      <type>template</type>
                      <paths>
                        <path>var/lib/gramme</path>
                      </paths>
                      <mapper>
                        <type>perm</type>
                        <dirmode>750</dirmode>
                        <user>root</user>
                        <group>root</group>
                      </mapper>
                    </data>
                  </dataSet>
                </configuration>
              </execution>
            </executions>
          </plugin>
        </plugins>
      </build>
    </profile>
  </profiles>
</project>
