<project>
  <!-- Builds the file tree that the .deb installs. jdeb sets the file modes. -->
  <target name="stage">
    <property name="doc" value="${gramme.deb}/usr/share/doc/gramme"/>
    <delete dir="${gramme.deb}"/>
    <mkdir dir="${gramme.release}"/>
    <copy todir="${gramme.deb}/usr/lib/gramme">
      <fileset dir="${gramme.home}" includes="bin/**,lib/**" excludes="lib/native/darwin-*/**"/>
    </copy>
    <copy todir="${gramme.deb}/usr/share/man">
      <fileset dir="${gramme.home}/share/man"/>
    </copy>
    <!-- Debian expects compressed man pages. If gzip is missing, they stay uncompressed, which man also reads. -->
    <exec executable="gzip" failifexecutionfails="false">
      <arg line="-rn9"/>
      <arg value="${gramme.deb}/usr/share/man"/>
    </exec>
    <mkdir dir="${gramme.deb}/usr/share/bash-completion/completions"/>
    <exec executable="${gramme.home}/bin/gramme" failonerror="true" output="${gramme.deb}/usr/share/bash-completion/completions/gramme">
      <env key="JAVA_HOME" value="${java.home}"/>
      <arg line="completion bash"/>
    </exec>
    <!-- The file is sourced, not executed. -->
    <replaceregexp file="${gramme.deb}/usr/share/bash-completion/completions/gramme" match="\A#!.*\n" replace=""/>
    <copy file="${gramme.root}/dist/packages/deb/lintian-overrides" tofile="${gramme.deb}/usr/share/lintian/overrides/gramme"/>
    <copy file="${gramme.home}/conf/gramme.yaml" todir="${gramme.deb}/etc/gramme">
      <filterchain>
        <tokenfilter>
          <replacestring from="dataDir: ./data" to="dataDir: /var/lib/gramme"/>
        </tokenfilter>
      </filterchain>
    </copy>
    <!-- The same systemd unit that `gramme init` writes. It uses the system's Java. -->
    <copy file="${gramme.root}/cli/src/main/resources/io/gramme/cli/setup/gramme.service" todir="${gramme.deb}/usr/lib/systemd/system">
      <filterchain>
        <linecontains negate="true">
          <contains value="{java}"/>
        </linecontains>
        <tokenfilter>
          <replacestring from="{what}" to="key-value store"/>
          <replacestring from="{data}" to="/var/lib/gramme"/>
          <replacestring from="{user}" to="gramme"/>
          <!-- The service cannot write beside its configuration, and /var/lib/gramme is the disk that may be lost. -->
          <replacestring from="[Service]" to="[Service]&#10;StateDirectory=gramme-member&#10;Environment=GRAMME_BOOTSTRAP_MEMBER_FILE=/var/lib/gramme-member/node.member"/>
          <replacestring from="{launcher}" to="/usr/bin/gramme"/>
          <replacestring from="{configuration}" to="/etc/gramme/gramme.yaml"/>
        </tokenfilter>
      </filterchain>
    </copy>
    <copy file="${gramme.root}/dist/packages/deb/gramme-backup.service" todir="${gramme.deb}/usr/lib/systemd/system"/>
    <copy todir="${doc}/licenses">
      <fileset dir="${gramme.home}/licenses"/>
    </copy>
    <!-- Keeps the repository's layout, so that relative links work. -->
    <copy todir="${doc}">
      <fileset dir="${gramme.root}" includes="README.md,ARCHITECTURE.md,CONTRIBUTING.md,docs/**,docker/helm/gramme/alerts.yaml,docker/monitoring/**"/>
    </copy>
    <concat destfile="${doc}/copyright">
      <string>Copyright 2026 the Gramme authors.
LICENSE is /usr/share/common-licenses/Apache-2.0, and lib/ is /usr/lib/gramme/lib/.

</string>
      <fileset file="${gramme.home}/THIRD-PARTY.txt"/>
    </concat>
    <echo file="${doc}/changelog">gramme (${project.version}) stable; urgency=medium

  * Release ${project.version}.

 -- Gramme maintainers &lt;maintainers@gramme.invalid&gt;  Thu, 01 Jan 2026 00:00:00 +0000
</echo>
    <!-- Debian expects maximum compression, which Ant's gzip task does not offer. -->
    <exec executable="gzip" failifexecutionfails="false">
      <arg value="-n9"/>
      <arg value="${doc}/changelog"/>
    </exec>
  </target>

  <!-- Adds the artifacts for applications and the checksums. -->
  <target name="finish">
    <copy todir="${gramme.release}" flatten="true">
      <fileset dir="${gramme.root}" includes="client/target/gramme-client-${project.version}*.jar,ring/target/gramme-ring-${project.version}*.jar,common/target/gramme-common-${project.version}*.jar,client/spring-boot-starter/target/gramme-spring-boot-starter-${project.version}*.jar,client/target/*.cdx.json,ring/target/*.cdx.json,common/target/*.cdx.json,client/spring-boot-starter/target/*.cdx.json"/>
      <fileset dir="${gramme.root}/client/kafka-connect/target" includes="gramme-kafka-connect-${project.version}.zip,gramme-kafka-connect-${project.version}.cdx.json"/>
    </copy>
    <copy file="${gramme.root}/client/target/.flattened-pom.xml" tofile="${gramme.release}/gramme-client-${project.version}.pom"/>
    <copy file="${gramme.root}/ring/target/.flattened-pom.xml" tofile="${gramme.release}/gramme-ring-${project.version}.pom"/>
    <copy file="${gramme.root}/common/target/.flattened-pom.xml" tofile="${gramme.release}/gramme-common-${project.version}.pom"/>
    <copy file="${gramme.root}/client/bom/target/.flattened-pom.xml" tofile="${gramme.release}/gramme-bom-${project.version}.pom"/>
    <copy file="${gramme.root}/client/spring-boot-starter/target/.flattened-pom.xml" tofile="${gramme.release}/gramme-spring-boot-starter-${project.version}.pom"/>
    <delete>
      <fileset dir="${gramme.release}" includes="SHA256SUMS,*.sha256"/>
    </delete>
    <checksum algorithm="SHA-256" pattern="{0}  {1}" fileext=".sha256">
      <fileset dir="${gramme.release}"/>
    </checksum>
    <concat destfile="${gramme.release}/SHA256SUMS" fixlastline="true">
      <fileset dir="${gramme.release}" includes="*.sha256"/>
    </concat>
    <delete>
      <fileset dir="${gramme.release}" includes="*.sha256"/>
    </delete>
  </target>
</project>
