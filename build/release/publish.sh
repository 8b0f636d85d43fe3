#!/usr/bin/env bash
# Publishes dist/release as a GitHub release, with the notes from the changelog.
#   usage: publish.sh TAG REPOSITORY_URL
set -euo pipefail
tag=${1:?usage: publish.sh TAG REPOSITORY_URL}
repository=${2:?usage: publish.sh TAG REPOSITORY_URL}
cd "$(dirname "$0")/../.."

notes=$(node build/release/run.ts notes "$tag" --links "$repository/blob/$tag")
(cd dist/release && sha256sum --check --quiet SHA256SUMS)

# A prerelease does not become the latest release, so updaters do not see it.
prerelease=false
[[ $tag != *-* ]] || prerelease=true
gh release create "$tag" dist/release/* --repo "$repository" --verify-tag \
  --title "ServiceCenter Syncer ${tag#v}" --notes "$notes" --prerelease="$prerelease"
