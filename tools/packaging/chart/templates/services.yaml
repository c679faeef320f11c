apiVersion: v1
kind: Service
metadata:
  name: {{ .Release.Name }}
  labels: {{- include "kunlog.labels" . | nindent 4 }}
  annotations: {{ toJson .Values.service.annotations }}
spec:
  type: {{ .Values.service.type }}
  selector: {{- include "kunlog.component" (list . "compute") | nindent 4 }}
  ports:
    - {name: postgresql, port: 5432, targetPort: postgresql}
    - {name: mysql, port: 3306, targetPort: mysql}
---
apiVersion: v1
kind: Service
metadata:
  name: {{ .Release.Name }}-nodes
  labels: {{- include "kunlog.labels" . | nindent 4 }}
spec:
  clusterIP: None
  # Nodes must find each other in order to become ready.
  publishNotReadyAddresses: true
  selector: {{- include "kunlog.labels" . | nindent 4 }}
  ports:
    - {name: nodes, port: 6000, targetPort: nodes}
