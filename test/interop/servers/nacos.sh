#!/usr/bin/env bash
# Usage: nacos.sh PORT [--property=value …]    runs a Nacos server without its console
#        nacos.sh --install                    prints the folder of the program
# It also listens on PORT+1000, PORT+1001 and PORT-1000, on all addresses.
# NACOS_HOME names an unpacked release, 1.4 or later. Without it, Maven builds 3.1.0 from `nacos/`.
# NACOS_VERSION=2.2.4 runs that version instead, built from `nacos-2/`. It has no configurations and no logins.
# Any other NACOS_VERSION is the unpacked release $NACOS_RELEASES/nacos-$NACOS_VERSION.
# NACOS_AUTH=true requires a login.
# NACOS_AS_SHIPPED=true uses the defaults of the release: a login for /v3/admin, and no older APIs for operators.
# NACOS_CLUSTER=127.0.0.1:PORT,… names all servers of a cluster.
source "$(dirname "${BASH_SOURCE[0]}")/common.sh"

project=nacos
case ${NACOS_VERSION:-} in
  '') ;;
  2.2.4) project=nacos-2 NACOS_HOME= ;;
  *) NACOS_HOME=${NACOS_RELEASES:?must name the folder with nacos-$NACOS_VERSION}/nacos-$NACOS_VERSION ;;
esac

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
  cp -r "$home"/conf/. "$scratch/conf/"
  {
    echo
    cat "$here/nacos/src/main/resources/application.properties"
    echo "server.tomcat.basedir=$scratch"
    echo server.tomcat.accesslog.enabled=false
    if grep -q '^server.port=' "$home/conf/application.properties"; then cat "$here/nacos-before-3.properties"; fi
  } >>"$scratch/conf/application.properties"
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
# Before 3.0, the Raft log, which holds persistent instances, is written by reflection.
launch java -Xms128m -Xmx512m -XX:+UseSerialGC -XX:TieredStopAtLevel=1 "${mode[@]}" \
  --add-opens=java.base/java.{lang,lang.reflect,util}=ALL-UNNAMED \
  -Dnacos.home="$scratch" -Duser.home="$scratch" -Dderby.stream.error.file="$scratch/derby.log" \
  -Dnacos.inetutils.ip-address=127.0.0.1 "${program[@]}" --nacos.server.main.port="$port" --server.address=127.0.0.1 \
  --logging.level.root=WARN --spring.main.banner-mode=off "${@:2}"

is_ready() {
  local api=http://127.0.0.1:$port/nacos
  case $(curl --silent --noproxy '*' --write-out ' %{http_code}' "$api/v3/admin/core/state/readiness") in
    *'"code":0'*) ;;
    *' 404') answers '"status":"UP"' "$api/v1/ns/operator/metrics" ;;
    *) false ;;
  esac
}
serve is_ready
