#!/usr/bin/env bash
# Usage: consul.sh HTTP_PORT [DATACENTER] [options of the agent]    runs a Consul server on that port and the next five
#        consul.sh --install                                        prints the path of the program
# CONSUL_BIN names an installed release. Without it, Consul is compiled with Go, which takes minutes: Debian has no
# package, and conda-forge's is from 2020. CONSUL_VERSION=1.7.3 runs that one.
# CONSUL_DATA=DIR keeps the state there. Without it, the server runs in dev mode.
source "$(dirname "${BASH_SOURCE[0]}")/common.sh"
version=v1.22.5

# `go install` refuses Consul because of its replace directives, so an empty module requires it instead.
compile() {
  go mod init consulpeer
  go mod edit -require="github.com/hashicorp/consul@$version" \
    -exclude=github.com/hashicorp/go-msgpack@v1.1.5 -exclude=github.com/hashicorp/go-msgpack@v1.1.6
  CGO_ENABLED=0 go build -mod=mod -trimpath -ldflags '-s -w' -o out github.com/hashicorp/consul
}
if [ -n "${CONSUL_VERSION:-}" ]; then
  CONSUL_BIN=$(cached "consul/consul-$CONSUL_VERSION" download "consul=$CONSUL_VERSION")/bin/consul
fi
consul=${CONSUL_BIN:-$(cached "consul/consul-$version" compile)}
if [ "${1:-}" = --install ]; then echo "$consul" && exit; fi

port=${1:?usage: consul.sh HTTP_PORT [DATACENTER] [options of the agent]}
mode=(-dev)
if [ -n "${CONSUL_DATA:-}" ]; then
  mode=(-server -bootstrap-expect=1 -data-dir="$CONSUL_DATA" -hcl='performance { raft_multiplier = 1 }')
fi
# Servers listen for gRPC with TLS on a fixed port by default. Releases before 1.14 do not know the option.
if [[ $("$consul" agent -help 2>&1) == *-grpc-tls-port* ]]; then mode+=(-grpc-tls-port=$((port + 2))); fi
launch "$consul" agent "${mode[@]}" -node="server-$port" -datacenter="${2:-dc1}" -bind=127.0.0.1 -client=127.0.0.1 \
  -http-port="$port" -grpc-port=$((port + 1)) -server-port=$((port + 3)) -serf-lan-port=$((port + 4)) \
  -serf-wan-port=-1 -dns-port=$((port + 5)) -disable-host-node-id=true -hcl='disable_update_check = true' \
  -log-level=warn "${@:3}"
serve answers '"127.0.0.1:' "http://127.0.0.1:$port/v1/status/leader"
