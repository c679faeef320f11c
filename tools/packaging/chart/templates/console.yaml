{{- if .Values.console.enabled }}
{{- $labels := include "kunlog.component" (list . "console") }}
{{- $tls := .Values.console.tlsSecret }}
apiVersion: apps/v1
kind: Deployment
metadata:
  name: {{ .Release.Name }}-console
  labels: {{- $labels | nindent 4 }}
spec:
  replicas: 1
  selector:
    matchLabels: {{- $labels | nindent 6 }}
  template:
    {{- include "kunlog.adminPod" (list . "console" .Values.console) | nindent 4 }}
        {{- if $tls }}
        - name: tls
          secret: {secretName: {{ $tls }}, defaultMode: 0440}
        {{- end }}
      containers:
        - name: kunlog
          args:
            - console
            {{- if .Values.backup.enabled }}
            - --backup-config=/etc/kunlog/backup.toml
            {{- end }}
            {{- if $tls }}
            - --listen=0.0.0.0:5400
            - --tls-certificate=/tls/tls.crt
            - --tls-key=/tls/tls.key
          readinessProbe:
            httpGet: {path: /, port: console, scheme: HTTPS}
            {{- end }}
          ports:
            - {name: console, containerPort: 5400}
          {{- include "kunlog.adminContainer" (list . .Values.console) | nindent 10 }}
            {{- if $tls }}
            - {name: tls, mountPath: /tls, readOnly: true}
            {{- end }}
{{- if $tls }}
---
apiVersion: v1
kind: Service
metadata:
  name: {{ .Release.Name }}-console
  labels: {{- $labels | nindent 4 }}
spec:
  selector: {{- $labels | nindent 4 }}
  ports:
    - {name: https, port: 443, targetPort: console}
{{- end }}
{{- end }}
