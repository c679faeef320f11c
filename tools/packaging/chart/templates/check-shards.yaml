{{- $isLowered := lookup "apps/v1" "StatefulSet" .Release.Namespace (print .Release.Name "-shard-" (add1 .Values.shards)) }}
# Stops an upgrade or a rollback that would take away the pods of a shard that is still in the cluster.
# Other upgrades skip it, because they must also work while the cluster is down.
apiVersion: batch/v1
kind: Job
metadata:
  name: {{ .Release.Name }}-check-shards
  labels: {{- include "kunlog.labels" . | nindent 4 }}
  annotations:
    helm.sh/hook: pre-rollback{{ if $isLowered }},pre-upgrade{{ end }}
    helm.sh/hook-delete-policy: before-hook-creation,hook-succeeded
spec:
  backoffLimit: 0
  template:
    metadata:
      labels: {{- include "kunlog.component" (list . "check-shards") | nindent 8 }}
    spec:
      restartPolicy: Never
      {{- include "kunlog.pod" . | nindent 6 }}
        - {name: data, emptyDir: {}}
      containers:
        - name: kunlog
          args:
            - pod
            - check-shards
            - --shards={{ .Values.shards }}
            {{- include "kunlog.clusterOptions" . | nindent 12 }}
          {{- include "kunlog.container" (list . .Values.manager) | nindent 10 }}
