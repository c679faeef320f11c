{{- if .Values.monitoring.enabled }}
{{- $labels := merge (include "kunlog.labels" . | fromYaml) .Values.monitoring.labels | toJson }}
# The meta nodes also list nodes whose pods are missing, and give the labels that the alert rules use.
apiVersion: monitoring.coreos.com/v1alpha1
kind: ScrapeConfig
metadata:
  name: {{ .Release.Name }}
  labels: {{ $labels }}
spec:
  httpSDConfigs:
    {{- range until (int .Values.meta.replicas) }}
    - url: http://{{ $.Release.Name }}-meta-{{ . }}.{{ include "kunlog.domain" $ }}:6100/targets
      refreshInterval: 15s
    {{- end }}
  relabelings:
    - {action: replace, targetLabel: job, replacement: kunlog}
{{- with .Values.monitoring.rules }}
---
apiVersion: monitoring.coreos.com/v1
kind: PrometheusRule
metadata:
  name: {{ $.Release.Name }}
  labels: {{ $labels }}
spec: {{- . | nindent 2 }}
{{- end }}
{{- end }}
