#!/usr/bin/env bash
# Usage: kubernetes.sh PORT [options of kube-apiserver]    runs an API server, without nodes and controllers
#        kubernetes.sh --install                           prints the path of the program
# Its etcd (from the PATH) listens on PORT+1 and PORT+2. The certificate is self-signed. The token `syncer-admin` may do
# everything, and `syncer-none` nothing.
# KUBE_APISERVER_BIN names an installed release. Without it, micromamba installs conda-forge's build.
source "$(dirname "${BASH_SOURCE[0]}")/common.sh"
version=1.34.3

download() {
  micromamba create --quiet --yes --always-copy --prefix "$PWD/out" --override-channels --channel conda-forge \
    "kubernetes-server=$version"
}
server=${KUBE_APISERVER_BIN:-$(cached "kubernetes/kubernetes-$version" download)/bin/kube-apiserver}
if [ "${1:-}" = --install ]; then echo "$server" && exit; fi

port=${1:?usage: kubernetes.sh PORT [options of kube-apiserver]}
clients=http://127.0.0.1:$((port + 1))
peers=http://127.0.0.1:$((port + 2))
make_scratch
openssl genrsa -out "$scratch/sa.key" 2048 2>/dev/null
printf 'syncer-admin,admin,1,system:masters\nsyncer-none,none,2\n' >"$scratch/tokens.csv"
launch etcd --data-dir "$scratch/etcd" --listen-client-urls "$clients" --advertise-client-urls "$clients" \
  --listen-peer-urls "$peers" --initial-advertise-peer-urls "$peers" --initial-cluster "default=$peers" --log-level error
launch "$server" --etcd-servers="$clients" --secure-port="$port" --bind-address=127.0.0.1 \
  --advertise-address=127.0.0.1 --endpoint-reconciler-type=none --cert-dir="$scratch/certs" \
  --token-auth-file="$scratch/tokens.csv" --authorization-mode=RBAC --service-cluster-ip-range=10.96.0.0/16 \
  --service-account-issuer=https://peer.invalid --service-account-key-file="$scratch/sa.key" \
  --service-account-signing-key-file="$scratch/sa.key" --disable-admission-plugins=ServiceAccount -v=0 "${@:2}"
serve curl --silent --fail --noproxy '*' --insecure -H 'Authorization: Bearer syncer-admin' "https://127.0.0.1:$port/readyz"
