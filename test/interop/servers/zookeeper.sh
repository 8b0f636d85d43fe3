#!/usr/bin/env bash
# Usage: zookeeper.sh PORT [lines of zoo.cfg]    runs a ZooKeeper server
# ZOOKEEPER_HOME names an unpacked release. Without it, Debian's package `zookeeper` is used.
# ZOOKEEPER_VERSION runs that version from Maven Central instead.
# ZOOKEEPER_DATA=DIR keeps the state there. JVMFLAGS has options for Java.
source "$(dirname "${BASH_SOURCE[0]}")/common.sh"

copy_jars() {
  cp "$here/zookeeper/pom.xml" .
  mvn -q -B -Dzookeeper.version="$ZOOKEEPER_VERSION" dependency:copy-dependencies -DoutputDirectory=out/lib
}
if [ -n "${ZOOKEEPER_VERSION:-}" ]; then ZOOKEEPER_HOME=$(cached "zookeeper/zookeeper-$ZOOKEEPER_VERSION" copy_jars); fi

port=${1:?usage: zookeeper.sh PORT [lines of zoo.cfg]}
class_path='/etc/zookeeper/conf:/usr/share/java/*'
if [ -n "${ZOOKEEPER_HOME:-}" ]; then class_path="$ZOOKEEPER_HOME/conf:$ZOOKEEPER_HOME/lib/*"; fi
make_scratch
# Applications use sessions as leases. The default maximum of 20 ticks would be too short for some of them.
printf '%s\n' tickTime=1000 maxSessionTimeout=600000 "dataDir=${ZOOKEEPER_DATA:-$scratch/data}" "clientPort=$port" \
  clientPortAddress=127.0.0.1 admin.enableServer=false maxClientCnxns=0 "${@:2}" >"$scratch/zoo.cfg"
read -ra flags <<<"${JVMFLAGS:-}"
launch java -Xmx256m -XX:+UseSerialGC -XX:TieredStopAtLevel=1 -cp "$class_path" -Dzookeeper.log.dir="$scratch" \
  "${flags[@]}" org.apache.zookeeper.server.quorum.QuorumPeerMain "$scratch/zoo.cfg"

is_serving() {
  [[ $(timeout 2 bash -c "exec 3<>/dev/tcp/127.0.0.1/$port && printf srvr >&3 && cat <&3") == 'Zookeeper version'* ]]
}
serve is_serving
