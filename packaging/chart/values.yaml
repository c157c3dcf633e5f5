# docs/kubernetes.md explains the tasks that these values serve.

# The number of nodes. Change it with helm upgrade, and not with kubectl scale: a hook moves the data before pods go.
replicas: 3

# The name of the stateful set, its pods and its Services. Empty makes it from the name of the release. Set it at the
# installation only: another name is another cluster, with other volumes.
fullnameOverride: ""

# What the chart refuses unless it is allowed here.
allow:
  # Two nodes serve only while both are up, so they survive less than one node does. No drain may take either.
  twoReplicas: false
  # A LoadBalancer or NodePort that asks for no password, certificate or source address.
  exposedWithoutPassword: false
  # An upgrade that restarts ready pods while another pod is not ready.
  restartWhilePodsAreDown: false

image:
  # Where you have put the image that ./ringtail package image makes.
  repository: ringtail
  # Empty is the version of the chart.
  tag: ""
  # As in sha256:0123... With it, the tag is only a label.
  digest: ""
  pullPolicy: IfNotPresent
  # Names of Secrets.
  pullSecrets: []

# Lines of a ringtail.conf. The chart's own settings win: ports, addresses, data-dir, TLS files and secrets.
config: ""

auth:
  # With false, every client that reaches a pod may do everything.
  enabled: true
  # A Secret with the keys password and cluster-secret, and for a PodMonitor also metrics-user and metrics-password.
  # Without it the chart makes a Secret with random values.
  existingSecret: ""

tls:
  # A Secret with the keys tls.crt, tls.key and ca.crt. With it, clients and nodes speak TLS only.
  existingSecret: ""
  # Whether clients need a certificate, too.
  authClients: false

sentinel:
  enabled: true
  masterNames: [mymaster]

service:
  # Of the Service for clients.
  type: ClusterIP
  annotations: {}
  # The networks that a LoadBalancer takes clients from, as in 10.0.0.0/8. Empty is all.
  loadBalancerSourceRanges: []

# The browser console, on port 8080 of each pod.
console:
  enabled: false

# Lets only the nodes and jobs of this release, and the peers below, connect to the pods. The lists have the form of a
# NetworkPolicy's "from".
networkPolicy:
  enabled: false
  # They reach the ports of clients and of Sentinel. Empty is all pods of the namespace.
  clients: []
  # They reach the metrics and the console. Empty is nobody.
  monitors: []

# The volume of each node. An upgrade alone cannot change these two: docs/kubernetes.md says how to enlarge volumes.
persistence:
  size: 10Gi
  # Empty is the default class.
  storageClass: ""

# Of each node. memory-limit is a quarter of the limit of memory, unless config sets it.
resources:
  requests: {cpu: "1", memory: 2Gi}
  limits: {memory: 2Gi}

# Further variables of each node, such as RINGTAIL_JAVA_OPTS, in the form that a container has.
env: []

# Further volumes of each node and their mounts, in the form that a pod has: for an aclfile, say.
extraVolumes: []
extraVolumeMounts: []

placement:
  # With false these two are wishes. With true a pod waits until they can be met.
  requireSeparateMachines: false
  requireEvenZones: false
  # Of the nodes' pods. A podAntiAffinity replaces the chart's own, which keeps them on separate machines.
  affinity: {}
  nodeSelector: {}
  tolerations: []
  priorityClassName: ""

# An account that exists, for all pods. With a role of the cloud it can stand in for s3.credentialsSecret.
serviceAccountName: ""

podLabels: {}
podAnnotations: {}

# 10001 is the user of the image.
podSecurityContext:
  runAsNonRoot: true
  runAsUser: 10001
  runAsGroup: 10001
  fsGroup: 10001
  fsGroupChangePolicy: OnRootMismatch
  seccompProfile: {type: RuntimeDefault}

# A prefix, as in "cart:". A pod is ready while it serves that keyspace, also when data centers are cut apart. "" is the
# default keyspace, and null is all keyspaces.
readinessKeyspace: null

# How long a node may take to replay its log before Kubernetes starts it again.
startupSeconds: 1800
# How long a pod that is deleted goes on serving, so that Services stop sending clients to it first.
drainSeconds: 5
terminationGracePeriodSeconds: 120

metrics:
  podMonitor:
    # Needs the Prometheus Operator.
    enabled: false
    interval: 30s
    labels: {}
  # The alert rules, for the metrics that the PodMonitor collects.
  prometheusRule:
    enabled: false
    labels: {}

# The S3 service of backup and restore.
s3:
  # Empty is Amazon's.
  endpoint: ""
  # A Secret whose keys become variables: AWS_ACCESS_KEY_ID, AWS_SECRET_ACCESS_KEY, AWS_REGION.
  credentialsSecret: ""
  # A Secret whose key encryption-key encrypts the backups.
  encryptionKeySecret: ""

backup:
  # As in s3://bucket/prefix. Empty is no backups.
  to: ""
  schedule: "0 3 * * *"
  keep: 7
  # A backup that takes longer is ended, so that it does not hold up the next ones.
  deadlineSeconds: 21600

restore:
  # A backup that fills the volume of the first node. Needs replicas: 1.
  from: ""
  # As in 2030-01-31T14:05:00Z. Empty is the latest moment.
  at: ""

# Of the pods that take a backup or prepare an upgrade.
jobResources:
  requests: {cpu: 100m, memory: 256Mi}
  limits: {memory: 1Gi}

clusterDomain: cluster.local
