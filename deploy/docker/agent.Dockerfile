# Image of the agent and the command line. In the root of the project, after ./mvnw -B package -DskipTests:
#   docker build -f deploy/docker/agent.Dockerfile -t registry.example.com/corrosion-agent:1 tools/corrosion-distribution/target
# To select another Java, add an argument such as --build-arg JAVA=21.
ARG JAVA=25
FROM eclipse-temurin:${JAVA}-jre AS archive
ADD corrosion-*.tar.gz /build/
RUN mv /build/corrosion-* /build/corrosion

FROM eclipse-temurin:${JAVA}-jre
COPY --from=archive /build/corrosion/ /opt/corrosion/
# corrosion.yaml and schema/*.sql may be mounted here.
WORKDIR /etc/corrosion
# Starts the agent once, alone and without data, to cache the classes that it loads: it then starts faster.
RUN CORROSION_JAVA_OPTIONS="-Xmx256m -Dspring.context.exit=onRefresh" /opt/corrosion/bin/corrosion agent \
    && chmod -R a+rX /opt/corrosion/cache
# With the mode of /tmp, any user ID works, such as one that OpenShift assigns. The node makes its own files private.
RUN install -d -o 10001 -g 10001 -m 1777 /data
USER 10001:10001
VOLUME /data
ENV PATH=/opt/corrosion/bin:$PATH \
    CORROSION_NODE_DATADIRECTORY=/data/corrosion \
    CORROSION_JAVA_OPTIONS="-Xms40m -XX:NewSize=3m -Xmx256m -XX:CICompilerCount=1 -Djava.io.tmpdir=/data" \
    SQLITE_TMPDIR=/data \
    XDG_CACHE_HOME=/data/cache
EXPOSE 8788 8787/udp
ENTRYPOINT ["corrosion", "agent"]
