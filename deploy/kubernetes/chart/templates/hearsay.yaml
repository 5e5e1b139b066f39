{{- $name := include "hearsay.name" . }}
{{- $values := include "hearsay.values" . | fromJson }}
{{- $labels := printf "{app.kubernetes.io/name: %s}" $name }}
{{- /* Running nodes must accept a new pod. This default is not in values.yaml, which --reuse-values would skip. */}}
{{- $discovery := dict "gossip" (dict "discovery" (printf "%s.%s.svc:9877" $name .Release.Namespace)) }}
{{- $configuration := tpl (toYaml (merge (deepCopy .Values.configuration) $discovery)) . }}
{{- /* An update pauses between two pods. Kubernetes before 1.34 ignores minReadySeconds with parallel pods. */}}
{{- $pauses := gt (int .Values.replicas) 1 }}
{{- $hasMinReady := semverCompare ">=1.34.0-0" .Capabilities.KubeVersion.Version }}
{{- $viewPorts := dict }}
{{- range .Values.configuration.views }}
{{- $_ := set $viewPorts .name (.port | default (add 9876 (.portOffset | default 0)) | int) }}
{{- end }}
apiVersion: v1
kind: ConfigMap
metadata:
  name: {{ $name }}
  labels: {{ $labels }}
data:
  cluster.yaml: |
    nodes:
      {{- range $number := until (int .Values.replicas) }}
      {{- $node := printf "%s-%d" $name $number }}
      - {name: {{ $node }}, listen: "{{ $node }}.{{ $name }}.{{ $.Release.Namespace }}.svc:9876", http: "0.0.0.0:9878", dataDirectory: /var/lib/hearsay}
      {{- end }}
    {{- $configuration | nindent 4 }}
---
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
    - {name: http, port: 9878, targetPort: http}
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
  {{- if and $pauses $hasMinReady }}
  minReadySeconds: 35
  {{- end }}
  selector:
    matchLabels: {{ $labels }}
  template:
    metadata:
      labels: {{ $labels }}
      annotations:
        # A changed configuration restarts the pods.
        hearsay/configuration: {{ printf "%v %s" .Values.replicas $configuration | sha256sum | trunc 16 | quote }}
        prometheus.io/scrape: "true"
        prometheus.io/port: "9878"
        prometheus.io/path: /metrics
    spec:
      automountServiceAccountToken: false
      {{- with .Values.imagePullSecrets }}
      imagePullSecrets: {{ toJson . }}
      {{- end }}
      {{- with .Values.nodeSelector }}
      nodeSelector: {{ toJson . }}
      {{- end }}
      {{- with .Values.tolerations }}
      tolerations: {{ toJson . }}
      {{- end }}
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
      securityContext:
        runAsNonRoot: true
        runAsUser: 10876
        runAsGroup: 10876
        fsGroup: 10876
        seccompProfile: {type: RuntimeDefault}
      containers:
        - name: hearsay
          image: "{{ .Values.image.repository }}:{{ .Values.image.tag | default .Chart.AppVersion }}"
          {{- with .Values.image.pullPolicy }}
          imagePullPolicy: {{ . }}
          {{- end }}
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
            {{- if and $pauses (not $hasMinReady) }}
            initialDelaySeconds: 35
            {{- end }}
            periodSeconds: 2
            timeoutSeconds: 2
          resources: {{ toJson .Values.resources }}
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
          configMap: {name: {{ $name }}}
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
