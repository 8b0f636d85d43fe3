apiVersion: v2
# The name of the packed file must differ from that of the npm package.
name: servicecenter-syncer-chart
description: Keeps service registries in sync. Runs one syncer for a site, or three.
version: 0.6.0
appVersion: 0.6.0
# For disruption budgets in policy/v1.
kubeVersion: '>=1.21.0-0'
annotations:
  licenses: Apache-2.0
