# Three Hearsay nodes on Kubernetes. Create the gossip key first, then apply this file:
#
#   kubectl create secret generic hearsay-gossip --from-literal=cluster.hex="$(openssl rand -hex 32)"
#   kubectl apply -f hearsay.yaml
#
# Brokers and clients must list all pods (from other namespaces, as hearsay-0.hearsay.NAMESPACE):
#
#   namesrvAddr=hearsay-0.hearsay:9876;hearsay-1.hearsay:9876;hearsay-2.hearsay:9876
#
# Pods read the ConfigMap when they start. See ../README.md for changes, scaling and upgrades.
apiVersion: v1
kind: ConfigMap
metadata:
  name: hearsay
  labels: {app.kubernetes.io/name: hearsay, app.kubernetes.io/component: configuration}
data:
  # Each node is named after its pod. `listen` is the address that others use; the pod binds its own addresses (--bind).
  cluster.yaml: |
    cluster:
      name: hearsay
    nodes:
      - {name: hearsay-0, listen: "hearsay-0.hearsay:9876", http: "0.0.0.0:9878", dataDirectory: /var/lib/hearsay}
      - {name: hearsay-1, listen: "hearsay-1.hearsay:9876", http: "0.0.0.0:9878", dataDirectory: /var/lib/hearsay}
      - {name: hearsay-2, listen: "hearsay-2.hearsay:9876", http: "0.0.0.0:9878", dataDirectory: /var/lib/hearsay}
    gossip:
      # A replaced node gets its tables from its peers within seconds.
      mode: protect
      # The headless Service. Running nodes accept a new pod before their own list has it.
      discovery: "hearsay:9877"
      preSharedKeys: [/etc/hearsay-keys/cluster.hex]
    # If brokers register through sidecars or a NAT, list the networks of the addresses that they advertise.
    # probes:
    #   advertisedNetworks: [10.244.0.0/16]
    http:
      # Host names, besides those of the pods, that the HTTP port accepts.
      hosts: [hearsay-client]
    nameserver:
      # A terminating pod keeps serving for this long, until the Service hearsay-client no longer routes to it. Brokers
      # and clients that list the pods need no delay: they switch to the next pod when their connection closes.
      enableShutdownGracefully: true
      shutdownWaitTimeSeconds: 5
    log:
      format: json
---
# DNS names for the pods. Pods that are not ready are included, because a new node becomes ready only when brokers reach
# it.
apiVersion: v1
kind: Service
metadata:
  name: hearsay
  labels: {app.kubernetes.io/name: hearsay, app.kubernetes.io/component: nodes}
spec:
  clusterIP: None
  publishNotReadyAddresses: true
  selector: {app.kubernetes.io/name: hearsay}
  ports:
    - {name: namesrv, port: 9876, targetPort: namesrv}
    - {name: gossip, port: 9877, targetPort: gossip}
    - {name: http, port: 9878, targetPort: http}
---
# One address for any ready node: for mqadmin, http://hearsay-client:9878/rocketmq/nsaddr and the console.
# HTTP must stay inside the cluster: to publish port 9876, add another Service with only that port.
apiVersion: v1
kind: Service
metadata:
  name: hearsay-client
  labels: {app.kubernetes.io/name: hearsay}
spec:
  type: ClusterIP
  selector: {app.kubernetes.io/name: hearsay}
  ports:
    - {name: namesrv, port: 9876, targetPort: namesrv}
    - {name: http, port: 9878, targetPort: http}
---
apiVersion: policy/v1
kind: PodDisruptionBudget
metadata:
  name: hearsay
  labels: {app.kubernetes.io/name: hearsay}
spec:
  maxUnavailable: 1
  selector:
    matchLabels: {app.kubernetes.io/name: hearsay}
---
apiVersion: apps/v1
kind: StatefulSet
metadata:
  name: hearsay
  labels: {app.kubernetes.io/name: hearsay}
spec:
  serviceName: hearsay
  replicas: 3
  # Nodes start in parallel. Updates still replace one pod at a time, and wait for longer than brokers take to register again.
  podManagementPolicy: Parallel
  updateStrategy: {type: RollingUpdate}
  selector:
    matchLabels: {app.kubernetes.io/name: hearsay}
  template:
    metadata:
      labels: {app.kubernetes.io/name: hearsay}
      annotations:
        prometheus.io/scrape: "true"
        prometheus.io/port: "9878"
        prometheus.io/path: /metrics
    spec:
      automountServiceAccountToken: false
      # Longer than shutdownWaitTimeSeconds plus the shutdown itself, which takes at most 4 s.
      terminationGracePeriodSeconds: 30
      affinity:
        podAntiAffinity:
          # Keep the nodes on different hosts, so that they do not fail together.
          requiredDuringSchedulingIgnoredDuringExecution:
            - topologyKey: kubernetes.io/hostname
              labelSelector:
                matchLabels: {app.kubernetes.io/name: hearsay}
          preferredDuringSchedulingIgnoredDuringExecution:
            - weight: 100
              podAffinityTerm:
                topologyKey: topology.kubernetes.io/zone
                labelSelector:
                  matchLabels: {app.kubernetes.io/name: hearsay}
      securityContext:
        runAsNonRoot: true
        runAsUser: 10876
        runAsGroup: 10876
        fsGroup: 10876
        seccompProfile: {type: RuntimeDefault}
      containers:
        - name: hearsay
          image: hearsay:0.12.0
          # After a crash, `kubectl describe pod` shows the last lines of the log, with the crash report.
          terminationMessagePolicy: FallbackToLogsOnError
          args:
            - serve
            - --config
            - /etc/hearsay/cluster.yaml
            - --node
            - $(POD_NAME)
            - --bind
            - 0.0.0.0
            - --http-host
            - $(POD_NAME).hearsay
            - --http-host
            - $(POD_NAME).hearsay.$(POD_NAMESPACE)
            - --http-host
            - $(POD_NAME).hearsay.$(POD_NAMESPACE).svc
            - --http-host
            - $(POD_NAME).hearsay.$(POD_NAMESPACE).svc.cluster.local
          env:
            - name: POD_NAME
              valueFrom:
                fieldRef: {fieldPath: metadata.name}
            - name: POD_NAMESPACE
              valueFrom:
                fieldRef: {fieldPath: metadata.namespace}
          ports:
            - {name: namesrv, containerPort: 9876}
            - {name: gossip, containerPort: 9877}
            - {name: http, containerPort: 9878}
          livenessProbe:
            httpGet: {path: /livez, port: http}
            periodSeconds: 10
            timeoutSeconds: 5
          readinessProbe:
            httpGet: {path: /readyz, port: http}
            # The pause between two pods of an update or of evictions: DNS may give a replaced pod's old address for 30 s.
            # A disruption budget ignores minReadySeconds. Remove the delay with one replica.
            initialDelaySeconds: 35
            periodSeconds: 2
            timeoutSeconds: 2
          resources:
            requests: {cpu: 100m, memory: 128Mi}
            # Bounded by limits in cluster.yaml; docs/lab/benchmarks.md has the memory by size of site.
            limits: {memory: 2Gi}
          securityContext:
            allowPrivilegeEscalation: false
            readOnlyRootFilesystem: true
            capabilities: {drop: [ALL]}
          volumeMounts:
            - {name: configuration, mountPath: /etc/hearsay, readOnly: true}
            - {name: keys, mountPath: /etc/hearsay-keys, readOnly: true}
            - {name: data, mountPath: /var/lib/hearsay}
      volumes:
        - name: configuration
          configMap: {name: hearsay}
        - name: keys
          secret: {secretName: hearsay-gossip, defaultMode: 0440}
  # The key-value store. A node rebuilds everything else from registrations.
  volumeClaimTemplates:
    - metadata: {name: data}
      spec:
        accessModes: [ReadWriteOnce]
        resources:
          requests: {storage: 1Gi}
