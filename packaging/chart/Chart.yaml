apiVersion: v2
name: ringtail
description: A replicated key-value store that speaks the Redis protocol and keeps its data on disk
type: application
version: 0.5.0-SNAPSHOT
appVersion: 0.5.0-SNAPSHOT
# The hook that delays a stop is Kubernetes' own, because the image has no program sleep.
kubeVersion: ">=1.30.0-0"
