apiVersion: v1
kind: ConfigMap
metadata:
  name: {{ .Release.Name }}
data:
  version: {{ .Chart.Version }}
  values: {{ toJson .Values | quote }}
{{- range .Values.objects }}
---
{{ toYaml . }}
{{- end }}
