#!/usr/bin/env bash
# Usage: eureka.sh PORT [--property=value …]    runs a Eureka server
#        eureka.sh --install                    prints the path of its jar
# EUREKA_JAR names the executable jar of a Spring Cloud Eureka server. Without it, Maven builds one from `eureka/`:
# Spring Cloud releases the server only as a library.
# EUREKA_VERSION builds it with another release of Spring Cloud.
# EUREKA_PEERS=http://localhost:PORT/eureka/,… names the other servers of a cluster. Not by 127.0.0.1, because a server
# takes a peer with its own host name for itself.
source "$(dirname "${BASH_SOURCE[0]}")/common.sh"

declare -A spring_boot=([2021.0.9]=2.7.18 [2026.0.1]=4.2.1)
build() {
  cp -r "$here"/eureka/{pom.xml,src} .
  if [ -n "${EUREKA_VERSION:-}" ]; then
    # Maven takes no property for the version of a parent.
    sed -i -e "/spring-boot-starter-parent/{n;s/>.*</>${spring_boot[$EUREKA_VERSION]}</}" \
      -e "/spring-cloud-dependencies/{n;s/>.*</>$EUREKA_VERSION</}" pom.xml
  fi
  mvn -q -B -DskipTests package
  mv target/eureka-peer.jar out
}
# The conformance suite starts a dozen servers. Unpacked, and with an archive of its loaded classes, a server starts in
# half the time. An archive only fits one Java and one path, so a server runs once at the final path to make it.
unpack() {
  java -Djarmode=tools -jar "$packed" extract --destination out --application-filename eureka.jar
}
archive_classes() {
  java "${options[@]}" -XX:ArchiveClassesAtExit=out -Xlog:cds=off -Dspring.context.exit=onRefresh -jar "$jar" \
    "${properties[@]}" --server.port=0 --eureka.client.serviceUrl.defaultZone=http://127.0.0.1:0/eureka/
}
options=(-Xms64m -Xmx1g -XX:+UseSerialGC -XX:TieredStopAtLevel=1)
properties=(--server.address=127.0.0.1 --eureka.instance.hostname=127.0.0.1 --eureka.client.registerWithEureka=false
  --eureka.client.fetchRegistry=false --logging.level.root=WARN --spring.main.banner-mode=off)
jar=${EUREKA_JAR:-}
if [ -n "${EUREKA_VERSION:-}" ]; then
  jar=$(cached "eureka/eureka-$EUREKA_VERSION-$(digest eureka).jar" build)
elif [ -z "$jar" ]; then
  name=eureka/eureka-$(digest eureka)
  packed=$(cached "$name.jar" build)
  jar=$(cached "$name" unpack)/eureka.jar
  archive=$(cached "$name-$(java -fullversion 2>&1 | cksum | cut -d' ' -f1).jsa" archive_classes)
  options+=(-XX:SharedArchiveFile="$archive")
fi
if [ "${1:-}" = --install ]; then echo "$jar" && exit; fi

port=${1:?usage: eureka.sh PORT [--property=value …]}
# Unless it finds itself in defaultZone, a server replicates to localhost:8761.
self=http://127.0.0.1:$port/eureka/
launch java "${options[@]}" -jar "$jar" "${properties[@]}" --server.port="$port" \
  --eureka.client.serviceUrl.defaultZone="$self${EUREKA_PEERS:+,$EUREKA_PEERS}" "${@:2}"
serve answers '"applications"' -H 'Accept: application/json' "${self}apps"
