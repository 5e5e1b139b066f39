{{- /* The name of the StatefulSet, and the prefix of all other names. */}}
{{- define "hearsay.name" }}{{ .Values.fullnameOverride | default .Release.Name }}{{ end }}

{{- /*
The values as JSON. `helm upgrade --reuse-values` replaces values.yaml by that of the installed chart, so each default that
chart 0.1.0 lacks is repeated here.
*/}}
{{- define "hearsay.values" }}
{{- merge (toJson .Values | fromJson) (fromYaml `
service: {type: ClusterIP}
viewService: {type: NodePort, nodePorts: {}}
serviceMonitor: {labels: {}}
prometheusRule: {labels: {}}
antiAffinity: hard
storage: {whenScaled: Retain}
`) | toJson }}
{{- end }}

{{- /* The name of the Secret that the pods mount. Chart 0.1.0 asked the operator to create "hearsay-gossip". */}}
{{- define "hearsay.secretName" }}
{{- $default := printf "%s-gossip" (include "hearsay.name" .) }}
{{- $old := lookup "v1" "Secret" .Release.Namespace "hearsay-gossip" }}
{{- if .Values.gossipSecret }}{{ .Values.gossipSecret }}
{{- else if lookup "v1" "Secret" .Release.Namespace $default }}{{ $default }}
{{- else if and $old (not (include "hearsay.releaseOf" $old)) }}hearsay-gossip
{{- else }}{{ $default }}
{{- end }}
{{- end }}

{{- /* The release that owns an object; empty if Helm did not create it. */}}
{{- define "hearsay.releaseOf" }}{{ dig "metadata" "annotations" "meta.helm.sh/release-name" "" . }}{{ end }}

{{- /* The text of cluster.yaml. */}}
{{- define "hearsay.cluster" }}
{{- $name := include "hearsay.name" . }}
{{- /* Running nodes must accept a new pod. This default is not in values.yaml, which --reuse-values would skip. */}}
{{- $discovery := dict "gossip" (dict "discovery" (printf "%s.%s.svc:9877" $name .Release.Namespace)) -}}
nodes:
  {{- range $number := until (int .Values.replicas) }}
  {{- $node := printf "%s-%d" $name $number }}
  - {name: {{ $node }}, listen: "{{ $node }}.{{ $name }}.{{ $.Release.Namespace }}.svc:9876", http: "0.0.0.0:9878", dataDirectory: /var/lib/hearsay}
  {{- end }}
{{ tpl (toYaml (merge (deepCopy .Values.configuration) $discovery)) . }}
{{- end }}

{{- /* Each cluster.yaml has its own ConfigMap. So a change replaces the pods, and a faulty file does not reach the old ones. */}}
{{- define "hearsay.configMapName" }}{{ include "hearsay.name" . }}-{{ include "hearsay.cluster" . | sha256sum | trunc 10 }}{{ end }}

{{- /* What the pods of the nodes and of the test have in common. */}}
{{- define "hearsay.pod" -}}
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
securityContext:
  runAsNonRoot: true
  runAsUser: 10876
  runAsGroup: 10876
  fsGroup: 10876
  seccompProfile: {type: RuntimeDefault}
{{- end }}

{{- /* What their containers have in common. */}}
{{- define "hearsay.container" -}}
image: "{{ .Values.image.repository }}:{{ .Values.image.tag | default .Chart.AppVersion }}"
{{- with .Values.image.pullPolicy }}
imagePullPolicy: {{ . }}
{{- end }}
resources: {{ toJson .Values.resources }}
securityContext:
  allowPrivilegeEscalation: false
  readOnlyRootFilesystem: true
  capabilities: {drop: [ALL]}
{{- end }}
