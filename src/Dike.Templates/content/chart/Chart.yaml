apiVersion: v2
name: dike-app
description: Runs an app with a Dike node as a cluster, and rolls out each build one pod at a time.
version: 1.0.0
kubeVersion: ">=1.30.0-0"
