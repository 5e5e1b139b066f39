{{- $name := include "hearsay.name" . }}
{{- $files := dict }}
{{- /*
Earlier ConfigMaps stay in the release until the operator deletes them. Helm 3 cannot roll back to an object that exists outside
the release. And charts up to 0.6.0 did not mark theirs, which has no checksum in its name, to be kept.
*/}}
{{- range (lookup "v1" "ConfigMap" .Release.Namespace "").items }}
{{- $file := dig "data" "cluster.yaml" "" . }}
{{- if and $file (eq (include "hearsay.releaseOf" .) $.Release.Name) (regexMatch (printf "^%s(-[0-9a-f]{10})?$" $name) .metadata.name) }}
{{- $_ := set $files .metadata.name $file }}
{{- end }}
{{- end }}
{{- $_ := set $files (include "hearsay.configMapName" .) (include "hearsay.cluster" .) }}
{{- range $configMap, $file := $files }}
---
apiVersion: v1
kind: ConfigMap
metadata:
  name: {{ $configMap }}
  labels: {app.kubernetes.io/name: {{ $name }}, app.kubernetes.io/component: configuration}
  annotations:
    helm.sh/resource-policy: keep
    # Old pods still mount an earlier ConfigMap. Argo CD leaves it, and does not count it as a difference.
    argocd.argoproj.io/sync-options: Prune=false
    argocd.argoproj.io/compare-options: IgnoreExtraneous
data:
  cluster.yaml: |
    {{- trim $file | nindent 4 }}
{{- end }}
