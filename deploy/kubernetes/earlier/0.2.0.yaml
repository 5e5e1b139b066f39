# The defaults of chart 0.2.0 at commit 4d5607c, which `helm upgrade --reuse-values` uses. For check.py.
replicas: 3
image:
  repository: hearsay
  tag: null
  pullPolicy: null
imagePullSecrets: []
gossipSecret: null
service:
  type: ClusterIP
viewService:
  type: NodePort
  nodePorts: {}
extraEnv: []
serviceMonitor:
  enabled: false
  labels: {}
prometheusRule:
  enabled: false
  labels: {}
configuration:
  cluster:
    name: hearsay
  gossip:
    mode: protect
    preSharedKeys: [/etc/hearsay-keys/cluster.hex]
  http:
    hosts:
      - "{{ .Release.Name }}-client"
      - "{{ .Release.Name }}-client.{{ .Release.Namespace }}"
      - "{{ .Release.Name }}-client.{{ .Release.Namespace }}.svc"
      - "{{ .Release.Name }}-client.{{ .Release.Namespace }}.svc.cluster.local"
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
antiAffinity: hard
nodeSelector: {}
tolerations: []
