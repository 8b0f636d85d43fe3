#!/usr/bin/env bash
# Usage: nacos.sh PORT [--property=value …]    runs a Nacos server without its console
#        nacos.sh --install                    prints the folder of the program
# It also listens on PORT+1000, PORT+1001 and PORT-1000, on all addresses.
# NACOS_HOME names an unpacked release. Without it, Maven builds the server from `nacos/`.
# NACOS_VERSION=2 runs 2.2.4 instead, built from `nacos-2/`. It has no configurations and no logins.
# NACOS_AUTH=true requires a login.
# NACOS_AS_SHIPPED=true uses the defaults of the release: a login for /v3/admin, and no older APIs for operators.
# NACOS_CLUSTER=127.0.0.1:PORT,… names all servers of a cluster.
source "$(dirname "${BASH_SOURCE[0]}")/common.sh"

project=nacos
ready=('"code":0' v3/admin/core/state/readiness)
if [ "${NACOS_VERSION:-}" = 2 ]; then
  project=nacos-2
  ready=('"status":"UP"' v1/ns/operator/metrics)
  unset NACOS_HOME
  # Its Raft log, which holds persistent instances, is written by reflection.
  export JDK_JAVA_OPTIONS="--add-opens=java.base/java.lang=ALL-UNNAMED --add-opens=java.base/java.util=ALL-UNNAMED"
fi

build() {
  cp -r "$here/$project"/{pom.xml,src} .
  mvn -q -B -DskipTests package dependency:copy-dependencies -DoutputDirectory=out/lib
  mv target/nacos-peer.jar out/
}
home=${NACOS_HOME:-$(cached "nacos/nacos-$(digest "$project")" build)}
if [ "${1:-}" = --install ]; then echo "$home" && exit; fi

port=${1:?usage: nacos.sh PORT [--property=value …]}
make_scratch
mkdir "$scratch/conf"
if [ -n "${NACOS_HOME:-}" ]; then
  # The release stays as it is: the server runs in the scratch folder, with the settings of the tests.
  cp -r "$home"/conf/. "$here/nacos/src/main/resources/application.properties" "$scratch/conf/"
  program=(-Dnacos.deployment.type=server -Dloader.path="$home/plugins" -jar "$home/target/nacos-server.jar"
    --spring.config.additional-location="file:$scratch/conf/")
else
  program=(-cp "$home/nacos-peer.jar:$home/lib/hessian-4.0.63.jar:$home/lib/*" peer.Main)
fi
mode=(-Dnacos.standalone=true)
if [ -n "${NACOS_CLUSTER:-}" ]; then
  tr , '\n' <<<"$NACOS_CLUSTER" >"$scratch/conf/cluster.conf"
  mode=(-Dnacos.standalone=false -DembeddedStorage=true -Dnacos.functionMode=naming)
fi
if [ "${NACOS_AS_SHIPPED:-}" = true ]; then
  program+=(--nacos.core.auth.{admin,console}.enabled=true --nacos.core.api.compatibility.{admin,console}.enabled=false)
fi
launch java -Xms128m -Xmx512m -XX:+UseSerialGC -XX:TieredStopAtLevel=1 "${mode[@]}" \
  -Dnacos.home="$scratch" -Duser.home="$scratch" -Dderby.stream.error.file="$scratch/derby.log" \
  -Dnacos.inetutils.ip-address=127.0.0.1 "${program[@]}" --nacos.server.main.port="$port" --server.address=127.0.0.1 \
  --logging.level.root=WARN --spring.main.banner-mode=off "${@:2}"
serve answers "${ready[0]}" "http://127.0.0.1:$port/nacos/${ready[1]}"
