#!/usr/bin/env bash
# A CONSUL_PEER_TOOL for the `consul` on the PATH.
# Usage: start-installed.sh HTTP_PORT DATACENTER [options of the agent]
set -euo pipefail
port=$1 datacenter=$2
shift 2
mode=(-dev)
if [ -n "${CONSUL_DATA:-}" ]; then
  mode=(-server -bootstrap-expect=1 -data-dir="$CONSUL_DATA" -hcl='performance { raft_multiplier = 1 }')
fi
consul agent "${mode[@]}" -node="server-$port" -datacenter="$datacenter" -bind=127.0.0.1 -client=127.0.0.1 \
  -http-port="$port" -grpc-port=-1 -server-port=$((port + 3)) -serf-lan-port=$((port + 4)) -serf-wan-port=-1 \
  -dns-port=$((port + 5)) -disable-host-node-id=true -hcl='disable_update_check = true' -log-level=warn "$@" &
until [[ $(curl -s "http://127.0.0.1:$port/v1/status/leader") == *:* ]]; do
  kill -0 $! 2>/dev/null || exit 1
  sleep 0.1
done
echo READY
wait
