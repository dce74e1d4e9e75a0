{{- /* Chart version 3.0.0 is the broken one: the mirror does not have its image. */}}
{{- $broken := eq .Chart.Version "3.0.0" }}
{{- if .Values.server }}
apiVersion: apps/v1
kind: Deployment
metadata:
  name: {{ .Release.Name }}
spec:
  progressDeadlineSeconds: {{ ternary 3 600 $broken }}
  selector:
    matchLabels: {app: {{ .Release.Name }}}
  template:
    metadata:
      labels: {app: {{ .Release.Name }}}
    spec:
      automountServiceAccountToken: false
      terminationGracePeriodSeconds: 0
      containers:
        - name: server
          image: {{ .Values.image }}{{ if $broken }}-missing{{ end }}
          command: [sh, -c, "echo {{ .Chart.Version }} >/tmp/version && exec httpd -f -p 8080 -h /tmp"]
{{- end }}
