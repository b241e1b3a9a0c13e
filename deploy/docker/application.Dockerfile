# Image of a Spring Boot application with a node. In the application's directory, after its jar has been built:
#   docker build -f application.Dockerfile --build-arg JAR=target/orders.jar -t registry.example.com/orders:1 .
#   docker run --read-only -m 768m -v orders:/data -p 8080:8080 registry.example.com/orders:1
# To select another Java, add an argument such as --build-arg JAVA=21.
ARG JAVA=25
FROM eclipse-temurin:${JAVA}-jre AS layers
ARG JAR=target/*.jar
WORKDIR /build
COPY ${JAR} application.jar
RUN java -Djarmode=tools -jar application.jar extract --layers --destination layers

FROM eclipse-temurin:${JAVA}-jre
ARG JAVA
WORKDIR /application
# What changes least comes first, so that a new version of the application transfers little.
COPY --from=layers /build/layers/dependencies/ ./
COPY --from=layers /build/layers/spring-boot-loader/ ./
COPY --from=layers /build/layers/snapshot-dependencies/ ./
COPY --from=layers /build/layers/application/ ./
# Starts the application once, alone and without clients, to cache the classes that it loads: it then starts faster. If it cannot
# start here within three minutes, for example without its database, the image has a smaller cache or none.
RUN if [ "$JAVA" -ge 25 ]; then file=application.aot create=AOTCacheOutput use=AOTCache; \
    else file=application.jsa create=ArchiveClassesAtExit use=SharedArchiveFile; fi; \
    echo "--enable-native-access=ALL-UNNAMED -Xlog:cds=off -Xlog:cds+dynamic=off" >java.options; \
    timeout 180 java @java.options "-XX:$create=$file" -Dspring.context.exit=onRefresh -jar application.jar >training.log 2>&1; \
    status=$?; \
    cat training.log; \
    if [ $status -ne 0 ] && grep -q UnsupportedClassVersionError training.log; then \
        echo "The application needs a newer Java than $JAVA. Select it with --build-arg JAVA=..." >&2; exit 1; \
    fi; \
    if [ -s $file ] && [ $status -ne 124 ]; then echo "-XX:$use=$file" >>java.options; else rm -f $file; fi; \
    rm -f training.log $file.config
# With the mode of /tmp, any user ID works, such as one that OpenShift assigns. The node makes its own files private.
RUN install -d -o 10001 -g 10001 -m 1777 /data
USER 10001:10001
VOLUME /data
# The database and everything temporary, such as the unpacked native libraries, are on the volume.
ENV CORROSION_NODE_DATADIRECTORY=/data/corrosion SQLITE_TMPDIR=/data
# glibc would keep freed memory in up to eight arenas for each core of the host.
ENV MALLOC_ARENA_MAX=2
EXPOSE 8080 8787/udp
# Without a shell, SIGTERM reaches the JVM. What the heap leaves free is for SQLite, QUIC and threads.
ENTRYPOINT ["java", "-XX:MaxRAMPercentage=50", "-XX:+ExitOnOutOfMemoryError", "-Djava.io.tmpdir=/data", "@java.options", "-jar", "application.jar"]
