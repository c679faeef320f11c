# docs/guides/containers.md explains how to use the chart.

# No image is published: build one (docs/guides/containers.md), and push it to your registry.
image: kunlog:latest
imagePullPolicy: IfNotPresent
# Such as [{name: registry}].
imagePullSecrets: []

# Raise it to scale out. Before you lower it, drain and remove the last shard.
shards: 2

# A Secret of your own with ca.pem, ca.key, password and backup.key. Empty: the chart generates one.
existingSecret: ""

# For the volumes of meta and storage nodes. Empty: the default class. "-": volumes without a class, which you provide.
storageClass: ""
nodeSelector: {}
tolerations: []
# What the scheduler does with a replica that it cannot spread evenly: ScheduleAnyway or DoNotSchedule.
spread:
  zones: ScheduleAnyway
  machines: ScheduleAnyway

# In each role, `options` are further words for the node's command line, such as [--max-connections=500].
# The replicas and sizes of meta and storage nodes cannot be changed after the installation.
meta:
  replicas: 3
  size: 10Gi
  options: []
  resources:
    requests: {cpu: 100m, memory: 256Mi}
    limits: {memory: 2Gi}
storage:
  # For each shard.
  replicas: 3
  size: 50Gi
  options: []
  resources:
    requests: {cpu: 250m, memory: 512Mi}
    limits: {memory: 4Gi}
compute:
  replicas: 2
  # Keeps compute nodes on the old image while the others are upgraded. Empty: `image`.
  image: ""
  # An existing ReadWriteMany claim for the access audit. Without one, a pod's audit files end with it.
  auditClaim: ""
  options: []
  resources:
    requests: {cpu: 250m, memory: 512Mi}
    # A compute node runs one worker process for each core of its limit.
    limits: {cpu: 2, memory: 4Gi}
manager:
  replicas: 1
  options: []
  resources:
    requests: {cpu: 50m, memory: 128Mi}
    limits: {memory: 2Gi}

# The Service for SQL clients, on ports 5432 and 3306.
service:
  type: ClusterIP
  annotations: {}
  # Further names for the compute nodes' certificates, such as that of a load balancer.
  hosts: []

console:
  enabled: true
  # With a TLS Secret, the console gets a Service. Without one, only kubectl port-forward reaches it.
  tlsSecret: ""
  resources:
    requests: {cpu: 50m, memory: 256Mi}

backup:
  enabled: false
  schedule: "0 2 * * *"
  keep: 7
  archiveEverySeconds: 60
  # A PersistentVolumeClaim of your own. Empty: the chart makes one of this size and class.
  existingClaim: ""
  size: 100Gi
  storageClass: ""
  resources:
    requests: {cpu: 50m, memory: 256Mi}

# Objects for the Prometheus Operator.
monitoring:
  enabled: false
  # The labels by which your Prometheus selects these objects.
  labels: {}
  # Alert rules: --set-file monitoring.rules=tools/monitoring/alerts.yml
  rules: ""
