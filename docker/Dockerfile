# Builds Gramme from source. Run from the project root:
#   docker build -f docker/Dockerfile -t gramme .
# Both base images need Java 25 or later and glibc. To use a mirror of Maven Central, add
#   --secret id=maven,src=$HOME/.m2/settings.xml
ARG JDK=eclipse-temurin:25-jdk
ARG JRE=eclipse-temurin:25-jre

FROM ${JDK} AS build
WORKDIR /src
COPY . .
ARG COMMIT=unknown
RUN --mount=type=cache,target=/root/.m2/repository \
    --mount=type=secret,id=maven,target=/root/.m2/settings.xml \
    ./mvnw -B -ntp -q -pl dist -am package -Dgramme.home=/opt/gramme -Dgramme.archive=false -Dgramme.commit=${COMMIT} \
      -Dmaven.test.skip=true -Dquick

FROM ${JRE}
RUN echo 'gramme:x:10001:10001:Gramme:/home/gramme:/bin/sh' >>/etc/passwd \
    && echo 'gramme:x:10001:' >>/etc/group \
    && mkdir -p /home/gramme /var/lib/gramme /var/backups/gramme /etc/gramme \
    && chown 10001:10001 /home/gramme /var/lib/gramme /var/backups/gramme \
    && ln -s /opt/gramme/bin/gramme /usr/local/bin/gramme
COPY --from=build /opt/gramme /opt/gramme
# Class data sharing (CDS) archives halve the startup time of nodes and commands. They are specific to one JVM, so they
# are built in the runtime image. If that fails, for example under an emulator, Gramme runs without them.
RUN GRAMME_MAKE_ARCHIVE=1 gramme >/dev/null || rm -f /opt/gramme/lib/*.jsa /opt/gramme/lib/*.classes
COPY docker/gramme.yaml /etc/gramme/gramme.yaml
USER 10001:10001
WORKDIR /etc/gramme
VOLUME /var/lib/gramme
EXPOSE 7070 7071 7072 7072/udp
# `gramme health` queries the node using its configured ports and certificate.
HEALTHCHECK --interval=15s --timeout=15s --start-period=60s --retries=3 CMD ["gramme", "health"]
ENTRYPOINT ["gramme"]
CMD ["server"]
