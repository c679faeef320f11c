{{- if not .Values.existingSecret }}
{{- $name := include "kunlog.secret" . }}
{{- $installed := lookup "v1" "Secret" .Release.Namespace $name }}
apiVersion: v1
kind: Secret
metadata:
  name: {{ $name }}
  labels: {{- include "kunlog.labels" . | nindent 4 }}
  # The volumes and the backups outlive the release, and need these keys.
  annotations: {helm.sh/resource-policy: keep}
# A tool that renders the chart without asking the cluster generates other keys each time. It must not replace these.
immutable: true
data:
  {{- if $installed }}
  {{- toYaml $installed.data | nindent 2 }}
  {{- else if lookup "apps/v1" "StatefulSet" .Release.Namespace (print .Release.Name "-meta") }}
  {{- fail (printf "The Secret %s with the cluster's keys is missing. Restore it, or set existingSecret." $name) }}
  {{- else }}
  {{- $authority := genCA "Kunlog authority" 7300 }}
  ca.pem: {{ b64enc $authority.Cert }}
  ca.key: {{ b64enc $authority.Key }}
  password: {{ randAlphaNum 24 | b64enc }}
  backup.key: {{ randAlphaNum 64 | b64enc }}
  {{- end }}
{{- end }}
