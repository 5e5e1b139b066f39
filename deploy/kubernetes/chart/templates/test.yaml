{{- $name := include "hearsay.name" . }}
apiVersion: v1
kind: Pod
metadata:
  name: {{ $name }}-test
  # Not the label of the nodes, which the Services and the disruption budget select.
  labels: {app.kubernetes.io/part-of: {{ $name }}, app.kubernetes.io/component: test}
  annotations:
    helm.sh/hook: test
spec:
  {{- include "hearsay.pod" . | nindent 2 }}
  restartPolicy: Never
  containers:
    - name: status
      {{- include "hearsay.container" . | nindent 6 }}
      args: [status, --config, /etc/hearsay/cluster.yaml]
      {{- with .Values.extraEnv }}
      env: {{ toJson . }}
      {{- end }}
      volumeMounts:
        - {name: configuration, mountPath: /etc/hearsay, readOnly: true}
  volumes:
    - name: configuration
      configMap: {name: {{ include "hearsay.configMapName" . }}}
