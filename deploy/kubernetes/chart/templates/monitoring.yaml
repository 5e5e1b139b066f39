{{- $name := include "hearsay.name" . }}
{{- $values := include "hearsay.values" . | fromJson }}
{{- if $values.serviceMonitor.enabled }}
---
apiVersion: monitoring.coreos.com/v1
kind: ServiceMonitor
metadata:
  name: {{ $name }}
  labels: {{ merge (dict) $values.serviceMonitor.labels (dict "app.kubernetes.io/name" $name) | toJson }}
spec:
  # The headless Service, which also lists the pods that are not ready.
  selector:
    matchLabels: {app.kubernetes.io/name: {{ $name }}, app.kubernetes.io/component: nodes}
  endpoints:
    - port: http
      # The alert rules look for this job. They separate releases by the labels namespace and service, which the Operator adds.
      relabelings:
        - {targetLabel: job, replacement: hearsay}
        # A replaced pod keeps its DNS name, and so its series. Alerts use `instance` in URLs.
        - {sourceLabels: [__meta_kubernetes_pod_name], targetLabel: instance, replacement: "${1}.{{ $name }}.{{ .Release.Namespace }}:9878"}
{{- end }}
{{- if $values.prometheusRule.enabled }}
---
apiVersion: monitoring.coreos.com/v1
kind: PrometheusRule
metadata:
  name: {{ $name }}
  labels: {{ merge (dict) $values.prometheusRule.labels (dict "app.kubernetes.io/name" $name) | toJson }}
spec:
  {{- .Files.Get "hearsay.rules.yml" | fromYaml | toYaml | nindent 2 }}
{{- end }}
