{{- $name := printf "%s-gossip" (include "hearsay.name" .) }}
{{- $existing := lookup "v1" "Secret" .Release.Namespace $name }}
{{- $isMissing := and (not $existing) (not .Values.gossipSecret) (eq (include "hearsay.secretName" .) $name) }}
{{- /* A generated Secret stays in the release whatever gossipSecret is, because earlier charts did not mark it to be kept. */}}
{{- if or $isMissing (eq (include "hearsay.releaseOf" $existing) .Release.Name) }}
apiVersion: v1
kind: Secret
metadata:
  name: {{ $name }}
  labels: {app.kubernetes.io/name: {{ include "hearsay.name" . }}}
  annotations:
    helm.sh/resource-policy: keep
    argocd.argoproj.io/sync-options: Prune=false,Delete=false
data:
  cluster.hex: {{ dig "data" "cluster.hex" (randBytes 32 | sha256sum | b64enc) $existing }}
{{- end }}
