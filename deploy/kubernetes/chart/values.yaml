# With these values, `helm install hearsay chart` creates a Secret and the objects of ../hearsay.yaml, which explains
# each part. Brokers and clients use
# `namesrvAddr=NAME-0.NAME.NAMESPACE.svc:9876;NAME-1.NAME.NAMESPACE.svc:9876;...`.

# NAME, with which the names of all objects begin. Default: the release's name. Set it if this chart is a dependency. A later
# change creates new pods with empty volumes.
fullnameOverride: null

# The number of nodes. Brokers and clients must list all of them.
replicas: 3

image:
  repository: hearsay
  # Default: the chart's appVersion.
  tag: null
  # Always, IfNotPresent or Never. Default: Kubernetes'.
  pullPolicy: null
# Names of Secrets for the registry: [{name: registry}].
imagePullSecrets: []

# An existing Secret with the gossip key under cluster.hex. Default: the Secret NAME-gossip, which the chart creates with a random key
# and never deletes. Name one here where manifests are rendered without a cluster (helm template, Argo CD), because each
# rendering would generate a new key.
gossipSecret: null

# The type of the Service NAME-client: ClusterIP, NodePort or LoadBalancer. Only ClusterIP includes the HTTP
# port, which stays inside the cluster. With the other types, use NAME-0.NAME:9878.
service:
  type: ClusterIP

# Each entry of configuration.views gets a Service NAME-view-PORT, for clients outside of the cluster.
viewService:
  type: NodePort
  # By the view's name: {outside: 30876}. Default: Kubernetes chooses.
  nodePorts: {}

# More environment variables, as a container's `env`: [{name: HEARSAY_LOG_LEVEL, value: debug}].
extraEnv: []

# For the Prometheus Operator. Set `labels` to match your Prometheus's selectors. The rules cover all releases that a
# Prometheus scrapes, so enable prometheusRule in only one of them.
serviceMonitor:
  enabled: false
  labels: {}
prometheusRule:
  enabled: false
  labels: {}

# The sections of cluster.yaml except `nodes`, which is derived from `replicas`. A change restarts the pods one at a
# time.
configuration:
  cluster:
    name: hearsay
  gossip:
    mode: protect
    preSharedKeys: [/etc/hearsay-keys/cluster.hex]
  # If brokers register through sidecars or a NAT, list the networks of the addresses that they advertise.
  # probes:
  #   advertisedNetworks: [10.244.0.0/16]
  http:
    hosts:
      - '{{ include "hearsay.name" . }}-client'
      - '{{ include "hearsay.name" . }}-client.{{ .Release.Namespace }}'
      - '{{ include "hearsay.name" . }}-client.{{ .Release.Namespace }}.svc'
      - '{{ include "hearsay.name" . }}-client.{{ .Release.Namespace }}.svc.cluster.local'
  nameserver:
    enableShutdownGracefully: true
    shutdownWaitTimeSeconds: 5
  log:
    format: json
  # Broker addresses for clients outside of the cluster. Each outer address must lead to one pod.
  # views:
  #   - name: outside
  #     port: 19876
  #     addresses:
  #       # Map a group with fixed roles by name:id, which survives a new pod address.
  #       "broker-a:0": "k8s.example.com:30911"
  #       "broker-a:1": "k8s.example.com:30921"
  #       # With a controller or DLedger, ids move between pods. Set brokerIP1 to each pod's DNS name, and map that.
  #       "broker-b-0.broker-b.mq.svc:10911": "k8s.example.com:30931"
  #       "broker-b-1.broker-b.mq.svc:10911": "k8s.example.com:30941"

# The volume of each node, for the key-values.
storage:
  size: 1Gi
  # Default: the cluster's default storage class.
  className: null
  # What happens to the volume of a pod that scaling down removes. Retain: it stays, and the pod returns with old key-values unless
  # you delete it. Delete: Kubernetes deletes it, so scaling to zero deletes all key-values.
  whenScaled: Retain

resources:
  requests: {cpu: 100m, memory: 128Mi}
  limits: {memory: 2Gi}

# hard: never two pods on one host. soft: only where there are not enough hosts, as on a laptop.
antiAffinity: hard
nodeSelector: {}
tolerations: []
