{{- if not (regexMatch "^[a-z][a-z0-9-]{0,35}$" .Release.Name) }}
{{- fail "The release's name is part of host names: begin with a letter, and use at most 36 letters, digits and hyphens." }}
{{- end }}
{{- if .Release.IsInstall }}
{{- range list (print "shard-" (add1 .Values.shards) "-0") (print "shard-1-" .Values.storage.replicas) (print "meta-" .Values.meta.replicas) }}
{{- $claim := print "data-" $.Release.Name "-" . }}
{{- if lookup "v1" "PersistentVolumeClaim" $.Release.Namespace $claim }}
{{- fail (printf "The volume %s of an earlier installation would have no pod. Use its numbers of shards and replicas, or delete the volumes that you no longer need." $claim) }}
{{- end }}
{{- end }}
{{- end }}
{{- $sets := list (dict "role" "meta") (dict "role" "compute") (dict "role" "manager") }}
{{- $witnesses := list }}
{{- range untilStep 1 (int (add1 .Values.shards)) 1 }}
{{- $sets = append $sets (dict "role" "storage" "shard" .) }}
{{- $witnesses = append $witnesses (include "kunlog.addresses" (list $ (print "shard-" .) $.Values.storage.replicas)) }}
{{- end }}
# Empty meta nodes found a cluster only if all of these are empty too.
# The list is not in their pods' template, so that a new shard does not restart them.
apiVersion: v1
kind: ConfigMap
metadata:
  name: {{ .Release.Name }}-witnesses
  labels: {{- include "kunlog.labels" . | nindent 4 }}
data:
  WITNESSES: {{ join "," $witnesses | quote }}
{{- range $sets }}
{{- $values := index $.Values .role }}
{{- $component := ternary (print "shard-" .shard) .role (eq .role "storage") }}
{{- $name := print $.Release.Name "-" $component }}
{{- $labels := include "kunlog.component" (list $ $component) }}
{{- $hasData := has .role (list "meta" "storage") }}
{{- $installed := dig "metadata" "annotations" "kunlog/replicas" $values.replicas (lookup "apps/v1" "StatefulSet" $.Release.Namespace $name) }}
{{- if and $hasData (ne (int $installed) (int $values.replicas)) }}
{{- fail (printf "%s.replicas cannot be changed after the installation; set it to %v." .role $installed) }}
{{- end }}
---
apiVersion: apps/v1
kind: StatefulSet
metadata:
  name: {{ $name }}
  labels: {{- $labels | nindent 4 }}
  annotations: {kunlog/replicas: {{ quote $values.replicas }}}
spec:
  serviceName: {{ $.Release.Name }}-nodes
  replicas: {{ $values.replicas }}
  # No replica is ready before a majority runs.
  podManagementPolicy: Parallel
  selector:
    matchLabels: {{- $labels | nindent 6 }}
  template:
    metadata:
      labels: {{- $labels | nindent 8 }}
    spec:
      terminationGracePeriodSeconds: 40
      topologySpreadConstraints:
        {{- range $key, $rule := dict "topology.kubernetes.io/zone" $.Values.spread.zones "kubernetes.io/hostname" $.Values.spread.machines }}
        - topologyKey: {{ $key }}
          maxSkew: 1
          whenUnsatisfiable: {{ $rule }}
          labelSelector:
            matchLabels: {{- $labels | nindent 14 }}
        {{- end }}
      {{- if eq $.Values.spread.machines "ScheduleAnyway" }}
      # If machines have no zones, the scheduler ignores both of the preferences above.
      affinity:
        podAntiAffinity:
          preferredDuringSchedulingIgnoredDuringExecution:
            - weight: 100
              podAffinityTerm:
                topologyKey: kubernetes.io/hostname
                labelSelector:
                  matchLabels: {{- $labels | nindent 20 }}
      {{- end }}
      {{- include "kunlog.pod" $ | nindent 6 }}
        {{- if not $hasData }}
        - {name: data, emptyDir: {}}
        {{- end }}
        {{- with $values.auditClaim }}
        - {name: audit, persistentVolumeClaim: {claimName: {{ quote . }}}}
        {{- end }}
      containers:
        - name: kunlog
          args:
            - pod
            - run
            - {{ .role }}
            {{- include "kunlog.clusterOptions" $ | nindent 12 }}
            - --name=$(POD)
            - --listen=0.0.0.0:6000
            - --advertise=$(POD).{{ include "kunlog.domain" $ }}:6000
            - --zone
            - $(ZONE)
            - --metrics-host=0.0.0.0
            - --metrics-port=6100
            {{- if eq .role "meta" }}
            - --cluster-name={{ $.Release.Name }}
            - --password-file=/secrets/password
            - --witnesses=$(WITNESSES)
            {{- else if eq .role "storage" }}
            - --shard={{ .shard }}
            - --replicas={{ include "kunlog.addresses" (list $ $component $values.replicas) }}
            {{- else if eq .role "compute" }}
            {{- $service := print $.Release.Name "." $.Release.Namespace }}
            {{- range concat (list $.Release.Name $service (print $service ".svc") (print $service ".svc.cluster.local")) ($.Values.service.hosts | default list) }}
            - --host={{ . }}
            {{- end }}
            {{- end }}
            - --
            {{- if eq .role "compute" }}
            - --postgres=0.0.0.0:5432
            - --mysql=0.0.0.0:3306
            {{- end }}
            {{- if $values.auditClaim }}
            - --audit=/audit
            {{- end }}
            {{- range $values.options }}
            - {{ quote . }}
            {{- end }}
          {{- if eq .role "meta" }}
          envFrom:
            - configMapRef: {name: {{ $.Release.Name }}-witnesses}
          {{- end }}
          ports:
            - {name: nodes, containerPort: 6000}
            - {name: metrics, containerPort: 6100}
            {{- if eq .role "compute" }}
            - {name: postgresql, containerPort: 5432}
            - {name: mysql, containerPort: 3306}
            {{- end }}
          readinessProbe:
            httpGet: {path: /readyz, port: metrics}
            periodSeconds: 2
            timeoutSeconds: 2
          # Patient, because a restart does not help a node that recovers a large volume.
          livenessProbe:
            httpGet: {path: /healthz, port: metrics}
            timeoutSeconds: 5
            failureThreshold: 30
          {{- include "kunlog.container" (list $ $values) | nindent 10 }}
            {{- if $values.auditClaim }}
            - {name: audit, mountPath: /audit}
            {{- end }}
  {{- if $hasData }}
  volumeClaimTemplates:
    - metadata: {name: data}
      spec:
        accessModes: [ReadWriteOnce]
        resources: {requests: {storage: {{ $values.size }}}}
        {{- with $.Values.storageClass }}
        storageClassName: {{ ternary "" . (eq . "-") | quote }}
        {{- end }}
  {{- end }}
---
apiVersion: policy/v1
kind: PodDisruptionBudget
metadata:
  name: {{ $name }}
  labels: {{- $labels | nindent 4 }}
spec:
  maxUnavailable: 1
  selector:
    matchLabels: {{- $labels | nindent 6 }}
{{- end }}
