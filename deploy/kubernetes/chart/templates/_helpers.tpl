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
