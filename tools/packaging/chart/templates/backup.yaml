{{- if .Values.backup.enabled }}
apiVersion: v1
kind: ConfigMap
metadata:
  name: {{ .Release.Name }}-backup
  labels: {{- include "kunlog.labels" . | nindent 4 }}
data:
  backup.toml: |
    folder = "/backups/{{ .Release.Name }}"
    key-file = "/secrets/backup.key"
    keep = {{ .Values.backup.keep }}
---
apiVersion: apps/v1
kind: Deployment
metadata:
  name: {{ .Release.Name }}-archive
  labels: {{- include "kunlog.labels" . | nindent 4 }}
spec:
  replicas: 1
  strategy: {type: Recreate}
  selector:
    matchLabels: {{- include "kunlog.component" (list . "archive") | nindent 6 }}
  template:
    {{- include "kunlog.adminPod" (list . "archive" .Values.backup) | nindent 4 }}
      containers:
        - name: kunlog
          command: [tini, -g, --, sh, -ec]
          args:
            # Archiving needs a backup to begin from, and a new one after a gap. This one deletes no older backups.
            - |
              kunlog backup archive --config /etc/kunlog/backup.toml \
                || kunlog backup create --folder /backups/{{ .Release.Name }} --key-file /secrets/backup.key
              exec kunlog backup archive --config /etc/kunlog/backup.toml --every {{ .Values.backup.archiveEverySeconds }}
          {{- include "kunlog.adminContainer" (list . .Values.backup) | nindent 10 }}
---
apiVersion: batch/v1
kind: CronJob
metadata:
  name: {{ .Release.Name }}-backup
  labels: {{- include "kunlog.labels" . | nindent 4 }}
spec:
  schedule: {{ quote .Values.backup.schedule }}
  concurrencyPolicy: Forbid
  jobTemplate:
    spec:
      template:
        {{- include "kunlog.adminPod" (list . "backup" .Values.backup) | nindent 8 }}
          restartPolicy: Never
          containers:
            - name: kunlog
              args: [backup, create, --config, /etc/kunlog/backup.toml]
              {{- include "kunlog.adminContainer" (list . .Values.backup) | nindent 14 }}
{{- if not .Values.backup.existingClaim }}
---
apiVersion: v1
kind: PersistentVolumeClaim
metadata:
  name: {{ .Release.Name }}-backups
  labels: {{- include "kunlog.labels" . | nindent 4 }}
  annotations: {helm.sh/resource-policy: keep}
spec:
  accessModes: [ReadWriteOnce]
  resources: {requests: {storage: {{ .Values.backup.size }}}}
  {{- with .Values.backup.storageClass }}
  storageClassName: {{ ternary "" . (eq . "-") | quote }}
  {{- end }}
{{- end }}
{{- end }}
