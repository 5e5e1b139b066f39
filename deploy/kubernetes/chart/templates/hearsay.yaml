{{- $name := include "hearsay.name" . }}
{{- $values := include "hearsay.values" . | fromJson }}
{{- $labels := printf "{app.kubernetes.io/name: %s}" $name }}
{{- $viewPorts := dict }}
{{- range .Values.configuration.views }}
{{- $_ := set $viewPorts .name (.port | default (add 9876 (.portOffset | default 0)) | int) }}
{{- end }}
apiVersion: v1
kind: Service
metadata:
  name: {{ $name }}
  labels: {app.kubernetes.io/name: {{ $name }}, app.kubernetes.io/component: nodes}
spec:
  clusterIP: None
  publishNotReadyAddresses: true
  selector: {{ $labels }}
  ports:
    - {name: namesrv, port: 9876, targetPort: namesrv}
    - {name: gossip, port: 9877, targetPort: gossip}
    - {name: http, port: 9878, targetPort: http}
---
apiVersion: v1
kind: Service
metadata:
  name: {{ $name }}-client
  labels: {{ $labels }}
spec:
  type: {{ $values.service.type }}
  selector: {{ $labels }}
  ports:
    - {name: namesrv, port: 9876, targetPort: namesrv}
    {{- /* A Service publishes all its ports, and HTTP must stay inside the cluster. */}}
    {{- if eq $values.service.type "ClusterIP" }}
    - {name: http, port: 9878, targetPort: http}
    {{- end }}
{{- range $view, $port := $viewPorts }}
---
apiVersion: v1
kind: Service
metadata:
  name: {{ $name }}-view-{{ $port }}
  labels: {{ $labels }}
spec:
  type: {{ $values.viewService.type }}
  selector: {{ $labels }}
  ports:
    - name: namesrv
      port: {{ $port }}
      targetPort: view-{{ $port }}
      {{- with get $values.viewService.nodePorts $view }}
      nodePort: {{ int . }}
      {{- end }}
{{- end }}
---
apiVersion: policy/v1
kind: PodDisruptionBudget
metadata:
  name: {{ $name }}
  labels: {{ $labels }}
spec:
  maxUnavailable: 1
  selector:
    matchLabels: {{ $labels }}
---
apiVersion: apps/v1
kind: StatefulSet
metadata:
  name: {{ $name }}
  labels: {{ $labels }}
spec:
  serviceName: {{ $name }}
  replicas: {{ .Values.replicas }}
  podManagementPolicy: Parallel
  updateStrategy: {type: RollingUpdate}
  {{- if eq $values.storage.whenScaled "Delete" }}
  persistentVolumeClaimRetentionPolicy: {whenScaled: Delete, whenDeleted: Retain}
  {{- end }}
  selector:
    matchLabels: {{ $labels }}
  template:
    metadata:
      labels: {{ $labels }}
      annotations:
        prometheus.io/scrape: "true"
        prometheus.io/port: "9878"
        prometheus.io/path: /metrics
    spec:
      {{- include "hearsay.pod" . | nindent 6 }}
      terminationGracePeriodSeconds: {{ dig "nameserver" "shutdownWaitTimeSeconds" 30 .Values.configuration | int | add 25 }}
      affinity:
        podAntiAffinity:
          {{- if eq $values.antiAffinity "hard" }}
          requiredDuringSchedulingIgnoredDuringExecution:
            - topologyKey: kubernetes.io/hostname
              labelSelector:
                matchLabels: {{ $labels }}
          {{- end }}
          preferredDuringSchedulingIgnoredDuringExecution:
            {{- if eq $values.antiAffinity "soft" }}
            - weight: 100
              podAffinityTerm:
                topologyKey: kubernetes.io/hostname
                labelSelector:
                  matchLabels: {{ $labels }}
            {{- end }}
            - weight: 100
              podAffinityTerm:
                topologyKey: topology.kubernetes.io/zone
                labelSelector:
                  matchLabels: {{ $labels }}
      containers:
        - name: hearsay
          {{- include "hearsay.container" . | nindent 10 }}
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
            - $(POD_NAME).{{ $name }}
            {{- range list "" ".svc" ".svc.cluster.local" }}
            - --http-host
            - $(POD_NAME).{{ $name }}.{{ $.Release.Namespace }}{{ . }}
            {{- end }}
          env:
            - name: POD_NAME
              valueFrom:
                fieldRef: {fieldPath: metadata.name}
            {{- range .Values.extraEnv }}
            - {{ toJson . }}
            {{- end }}
          ports:
            - {name: namesrv, containerPort: 9876}
            - {name: gossip, containerPort: 9877}
            - {name: http, containerPort: 9878}
            {{- range $viewPorts }}
            - {name: view-{{ . }}, containerPort: {{ . }}}
            {{- end }}
          livenessProbe:
            httpGet: {path: /livez, port: http}
            periodSeconds: 10
            timeoutSeconds: 5
          readinessProbe:
            httpGet: {path: /readyz, port: http}
            {{- /* The pause between two pods of an update or of evictions. A disruption budget ignores minReadySeconds. */}}
            {{- if gt (int .Values.replicas) 1 }}
            initialDelaySeconds: 35
            {{- end }}
            periodSeconds: 2
            timeoutSeconds: 2
          volumeMounts:
            - {name: configuration, mountPath: /etc/hearsay, readOnly: true}
            - {name: keys, mountPath: /etc/hearsay-keys, readOnly: true}
            - {name: data, mountPath: /var/lib/hearsay}
      volumes:
        - name: configuration
          configMap: {name: {{ include "hearsay.configMapName" . }}}
        - name: keys
          secret: {secretName: {{ include "hearsay.secretName" . }}, defaultMode: 0440}
  volumeClaimTemplates:
    - metadata: {name: data}
      spec:
        accessModes: [ReadWriteOnce]
        {{- with .Values.storage.className }}
        storageClassName: {{ . }}
        {{- end }}
        resources:
          requests: {storage: {{ .Values.storage.size }}}
