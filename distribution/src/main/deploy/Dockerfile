# Two images of Ack Recovery. In the folder of the unpacked release:
#   docker build -f deploy/Dockerfile --target plugin -t ack-recovery-plugin:${project.version} .
#   docker build -f deploy/Dockerfile -t ack-recovery:${project.version} .

# Only the files that an init container copies into a broker's pod.
FROM busybox:1.37 AS plugin
COPY LICENSE NOTICE THIRD-PARTY.txt /opt/ack-recovery/
COPY pulsar /opt/ack-recovery/pulsar
WORKDIR /opt/ack-recovery
USER 10001

# The command line and the plug-in.
FROM eclipse-temurin:17-jre
COPY . /opt/ack-recovery
WORKDIR /opt/ack-recovery
USER 10001
EXPOSE 8970
ENTRYPOINT ["bin/ack-recovery"]
CMD ["help"]
