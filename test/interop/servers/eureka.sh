#!/usr/bin/env bash
# Usage: eureka.sh PORT [--property=value …]    runs a Eureka server
#        eureka.sh --install                    prints the path of its jar
# EUREKA_JAR names the executable jar of a Spring Cloud Eureka server. Without it, Maven builds one from `eureka/`:
# Spring Cloud releases the server only as a library.
# EUREKA_PEERS=http://localhost:PORT/eureka/,… names the other servers of a cluster. Not by 127.0.0.1, because a server
# takes a peer with its own host name for itself.
source "$(dirname "${BASH_SOURCE[0]}")/common.sh"

build() {
  cp -r "$here"/eureka/{pom.xml,src} .
  mvn -q -B -DskipTests package
  mv target/eureka-peer.jar out
}
jar=${EUREKA_JAR:-$(cached "eureka/eureka-$(digest eureka).jar" build)}
if [ "${1:-}" = --install ]; then echo "$jar" && exit; fi

port=${1:?usage: eureka.sh PORT [--property=value …]}
# Unless it finds itself in defaultZone, a server replicates to localhost:8761.
self=http://127.0.0.1:$port/eureka/
launch java -Xmx256m -XX:+UseSerialGC -XX:TieredStopAtLevel=1 -jar "$jar" \
  --server.address=127.0.0.1 --server.port="$port" --eureka.instance.hostname=127.0.0.1 \
  --eureka.client.registerWithEureka=false --eureka.client.fetchRegistry=false \
  --eureka.client.serviceUrl.defaultZone="$self${EUREKA_PEERS:+,$EUREKA_PEERS}" \
  --logging.level.root=WARN --spring.main.banner-mode=off "${@:2}"
serve answers '"applications"' -H 'Accept: application/json' "${self}apps"
