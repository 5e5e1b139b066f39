# The defaults of chart 0.1.0 at commit 542e848, which `helm upgrade --reuse-values` uses. For check.py.
replicas: 3
image:
  repository: hearsay
  tag: null
  pullPolicy: null
imagePullSecrets: []
gossipSecret: hearsay-gossip
configuration:
  cluster:
    name: hearsay
  gossip:
    mode: protect
    preSharedKeys: [/etc/hearsay-keys/cluster.hex]
  http:
    hosts: ["{{ .Release.Name }}-client"]
  nameserver:
    enableShutdownGracefully: true
    shutdownWaitTimeSeconds: 5
  log:
    format: json
storage:
  size: 1Gi
  className: null
resources:
  requests: {cpu: 100m, memory: 64Mi}
  limits: {memory: 2Gi}
nodeSelector: {}
tolerations: []
