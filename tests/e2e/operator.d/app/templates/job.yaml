{{- if .Values.job }}
apiVersion: batch/v1
kind: Job
metadata:
  name: {{ .Release.Name }}
  {{- with .Values.hook }}
  annotations:
    helm.sh/hook: {{ . }}
  {{- end }}
spec:
  backoffLimit: 0
  template:
    spec:
      automountServiceAccountToken: false
      terminationGracePeriodSeconds: 0
      restartPolicy: Never
      containers:
        - name: job
          image: {{ .Values.image }}
          command: [sh, -c, {{ tpl .Values.job . | quote }}]
      {{- with .Values.gates }}
          volumeMounts: [{name: gates, mountPath: /gates}]
      volumes: [{name: gates, hostPath: {path: {{ . }}}}]
      {{- end }}
{{- end }}
