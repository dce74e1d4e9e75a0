apiVersion: v1
kind: ConfigMap
metadata:
  name: main
data: {{ .Values.data | default dict | toJson }}
{{- range .Values.extra }}
---
apiVersion: v1
kind: ConfigMap
metadata:
  name: {{ quote . }}
{{- end }}
{{- range .Values.objects }}
---
{{ toYaml . }}
{{- end }}
{{- with .Values.fail }}
{{- fail (printf "refused %q and %s" . (b64enc .)) }}
{{- end }}
{{- range until (int .Values.noiseKiB) }}
# {{ randBytes 1024 }}
{{- end }}
