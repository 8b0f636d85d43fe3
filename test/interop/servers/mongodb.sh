#!/usr/bin/env bash
# Usage: mongodb.sh    prints the path of mongod, which test/support/mongodb.ts runs
# MONGOD_BIN names an installed release. Without it, micromamba installs conda-forge's build.
source "$(dirname "${BASH_SOURCE[0]}")/common.sh"
version=6.0.12

echo "${MONGOD_BIN:-$(cached "mongodb/mongodb-$version" download "mongodb=$version")/bin/mongod}"
