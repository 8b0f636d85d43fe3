#!/usr/bin/env bash
# Usage: kubernetes.sh PORT [--controllers] [options of kube-apiserver]    runs an API server, without nodes
#        kubernetes.sh --install [kubectl|helm|helm3|coredns|kube-proxy]   prints the path of the server, or of that program
# --controllers also runs kube-controller-manager, with the controllers that handle Services, namespaces and workloads.
# Its etcd (from the PATH) listens on PORT+1 and PORT+2. The certificate is self-signed. The token `syncer-admin` may do
# everything, and `syncer-none` nothing.
# With --etcd-servers=URL as its first option, it uses that etcd instead.
# KUBE_APISERVER_BIN names an installed release. Without it, micromamba installs conda-forge's build.
# KUBERNETES_VERSION chooses another of its builds.
source "$(dirname "${BASH_SOURCE[0]}")/common.sh"
version=${KUBERNETES_VERSION:-1.34.3}

# installed NAME PACKAGE PROGRAM: prints the path of a program from conda-forge.
installed() {
  local folder
  folder=$(cached "kubernetes/$1" download "$2") && echo "$folder/bin/$3"
}
if [ "${1:-}" = --install ]; then
  case ${2:-} in
    kubectl) installed "kubectl-$version" "kubernetes-client=$version" kubectl && exit ;;
    helm) installed helm-4.2.0 kubernetes-helm=4.2.0 helm && exit ;;
    helm3) installed helm-3.19 kubernetes-helm=3.19 helm && exit ;;
    coredns) installed coredns-1.8.4 coredns=1.8.4 coredns && exit ;;
    kube-proxy) installed "kubernetes-$version" "kubernetes-server=$version" kube-proxy && exit ;;
  esac
  if [ -n "${2:-}" ]; then echo "$2 could not be installed" >&2 && exit 1; fi
fi
[ -z "${KUBERNETES_VERSION:-}" ] || unset KUBE_APISERVER_BIN
server=${KUBE_APISERVER_BIN:-$(installed "kubernetes-$version" "kubernetes-server=$version" kube-apiserver)}
if [ "${1:-}" = --install ]; then echo "$server" && exit; fi

port=${1:?usage: kubernetes.sh PORT [--controllers] [options of kube-apiserver]}
shift
controllers=
if [ "${1:-}" = --controllers ]; then
  controllers=endpoint,endpointslice,endpointslicemirroring,garbagecollector,namespace,resourcequota,serviceaccount
  controllers+=,deployment,replicaset,statefulset,disruption
  shift
fi
clients=http://127.0.0.1:$((port + 1))
peers=http://127.0.0.1:$((port + 2))
make_scratch
openssl genrsa -out "$scratch/sa.key" 2048 2>/dev/null
printf 'syncer-admin,admin,1,system:masters\nsyncer-none,none,2\n' >"$scratch/tokens.csv"
if [[ ${1:-} == --etcd-servers=* ]]; then
  clients=${1#*=}
  shift
else
  launch etcd --data-dir "$scratch/etcd" --listen-client-urls "$clients" --advertise-client-urls "$clients" \
    --listen-peer-urls "$peers" --initial-advertise-peer-urls "$peers" --initial-cluster "default=$peers" --log-level error
fi
launch "$server" --etcd-servers="$clients" --secure-port="$port" --bind-address=127.0.0.1 \
  --advertise-address=127.0.0.1 --endpoint-reconciler-type=none --cert-dir="$scratch/certs" \
  --token-auth-file="$scratch/tokens.csv" --authorization-mode=RBAC --service-cluster-ip-range=10.96.0.0/16 \
  --service-account-issuer=https://peer.invalid --service-account-key-file="$scratch/sa.key" \
  --service-account-signing-key-file="$scratch/sa.key" --disable-admission-plugins=ServiceAccount -v=0 "$@"
ready=(curl --silent --fail --noproxy '*' --insecure -H 'Authorization: Bearer syncer-admin')
if [ -z "$controllers" ]; then
  serve "${ready[@]}" "https://127.0.0.1:$port/readyz"
  exit
fi

await_success "${ready[@]}" "https://127.0.0.1:$port/readyz"
cat >"$scratch/kubeconfig" <<EOF
current-context: local
clusters: [{ name: local, cluster: { server: 'https://127.0.0.1:$port', insecure-skip-tls-verify: true } }]
users: [{ name: local, user: { token: syncer-admin } }]
contexts: [{ name: local, context: { cluster: local, user: local } }]
EOF
launch "$(dirname "$server")/kube-controller-manager" --kubeconfig="$scratch/kubeconfig" --controllers="$controllers" \
  --leader-elect=false --secure-port=0 --kube-api-qps=200 --kube-api-burst=400 -v=0
# A controller creates this account.
serve "${ready[@]}" "https://127.0.0.1:$port/api/v1/namespaces/default/serviceaccounts/default"
