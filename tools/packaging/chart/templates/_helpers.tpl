{{- define "kunlog.labels" -}}
app.kubernetes.io/name: kunlog
app.kubernetes.io/instance: {{ .Release.Name | quote }}
{{- end }}

{{/* Takes (list ROOT COMPONENT). */}}
{{- define "kunlog.component" -}}
{{ include "kunlog.labels" (first .) }}
app.kubernetes.io/component: {{ last . }}
{{- end }}

{{- define "kunlog.secret" -}}
{{ .Values.existingSecret | default (print .Release.Name "-keys") }}
{{- end }}

{{- define "kunlog.domain" -}}
{{ .Release.Name }}-nodes.{{ .Release.Namespace }}.svc
{{- end }}

{{/* The addresses of a StatefulSet's pods, with commas. Takes (list ROOT COMPONENT REPLICAS). */}}
{{- define "kunlog.addresses" -}}
{{- $root := first . }}
{{- range $number := until (int (last .)) }}
{{- if $number }},{{ end }}{{ $root.Release.Name }}-{{ index $ 1 }}-{{ $number }}.{{ include "kunlog.domain" $root }}:6000
{{- end }}
{{- end }}

{{/* The options of every `kunlog pod` command. */}}
{{- define "kunlog.clusterOptions" -}}
- --data=$(KUNLOG_DATA)
- --authority=/secrets/ca.pem
- --authority-key=/secrets/ca.key
- --metadata={{ include "kunlog.addresses" (list . "meta" .Values.meta.replicas) }}
{{- end }}

{{/* What all pods share. It ends in the list of volumes, to which the caller adds "data". */}}
{{- define "kunlog.pod" -}}
automountServiceAccountToken: false
enableServiceLinks: false
imagePullSecrets: {{ toJson .Values.imagePullSecrets }}
nodeSelector: {{ toJson .Values.nodeSelector }}
tolerations: {{ toJson .Values.tolerations }}
securityContext:
  runAsNonRoot: true
  runAsUser: 5401
  runAsGroup: 5401
  fsGroup: 5401
  fsGroupChangePolicy: OnRootMismatch
  seccompProfile: {type: RuntimeDefault}
volumes:
  - name: secrets
    secret: {secretName: {{ include "kunlog.secret" . }}, defaultMode: 0440}
  - {name: tmp, emptyDir: {}}
{{- end }}

{{/* What all containers share. It ends in the list of mounts. Takes (list ROOT VALUES-OF-THE-ROLE). */}}
{{- define "kunlog.container" -}}
{{- $root := first . -}}
image: {{ (last .).image | default $root.Values.image | quote }}
imagePullPolicy: {{ $root.Values.imagePullPolicy }}
resources: {{ toJson (last .).resources }}
terminationMessagePolicy: FallbackToLogsOnError
securityContext:
  allowPrivilegeEscalation: false
  readOnlyRootFilesystem: true
  capabilities: {drop: [ALL]}
env:
  {{- /* A volume's top folder belongs to root, and may contain lost+found. */}}
  - {name: KUNLOG_DATA, value: /var/lib/kunlog/data}
  - name: POD
    valueFrom: {fieldRef: {fieldPath: metadata.name}}
  - name: ZONE
    valueFrom: {fieldRef: {fieldPath: "metadata.labels['topology.kubernetes.io/zone']"}}
volumeMounts:
  - {name: data, mountPath: /var/lib/kunlog}
  - {name: secrets, mountPath: /secrets, readOnly: true}
  - {name: tmp, mountPath: /tmp}
{{- end }}

{{/* The template of a pod that runs an admin's commands. It ends in the list of volumes. Takes (list ROOT COMPONENT VALUES). */}}
{{- define "kunlog.adminPod" -}}
{{- $root := first . -}}
metadata:
  labels:
    {{- include "kunlog.component" (initial .) | nindent 4 }}
    kunlog/admin: {{ $root.Release.Name | quote }}
spec:
  initContainers:
    - name: credentials
      args:
        - pod
        - credentials
        {{- include "kunlog.clusterOptions" $root | nindent 8 }}
      {{- include "kunlog.container" (list $root (last .)) | nindent 6 }}
  {{- if $root.Values.backup.enabled }}
  {{- /* These pods share the backups' volume, which only one machine can mount. */}}
  affinity:
    podAffinity:
      requiredDuringSchedulingIgnoredDuringExecution:
        - topologyKey: kubernetes.io/hostname
          labelSelector: {matchLabels: {kunlog/admin: {{ $root.Release.Name | quote }}}}
  {{- end }}
  {{- include "kunlog.pod" $root | nindent 2 }}
    - {name: data, emptyDir: {}}
    {{- if $root.Values.backup.enabled }}
    - name: backups
      persistentVolumeClaim: {claimName: {{ $root.Values.backup.existingClaim | default (print $root.Release.Name "-backups") }}}
    - name: backup-options
      configMap: {name: {{ $root.Release.Name }}-backup}
    {{- end }}
{{- end }}

{{/* A container of such a pod, like "kunlog.container". */}}
{{- define "kunlog.adminContainer" -}}
{{ include "kunlog.container" . }}
  {{- if (first .).Values.backup.enabled }}
  - {name: backups, mountPath: /backups}
  - {name: backup-options, mountPath: /etc/kunlog, readOnly: true}
  {{- end }}
{{- end }}
