{{- define "dike.domain" -}}
{{ .Release.Name }}-nodes.{{ .Release.Namespace }}.svc
{{- end }}

{{/* The seeds stay the same at any replica count. */}}
{{- define "dike.seeds" -}}
{{- range $ordinal := until 3 -}}
{{ if $ordinal }},{{ end }}{{ $.Release.Name }}-{{ $ordinal }}.{{ include "dike.domain" $ }}:7400
{{- end -}}
{{- end }}

{{- define "dike.nodeLabels" -}}
{ app.kubernetes.io/instance: {{ .Release.Name | quote }}, app.kubernetes.io/component: node }
{{- end }}

{{- define "dike.hookLabels" -}}
{ app.kubernetes.io/instance: {{ .Release.Name | quote }}, app.kubernetes.io/component: hook }
{{- end }}

{{/* What the nodes' pods and the hooks' pods have in common. */}}
{{- define "dike.pod" -}}
enableServiceLinks: false
imagePullSecrets: {{ toJson .Values.imagePullSecrets }}
securityContext:
  runAsNonRoot: true
  runAsUser: 1654
  fsGroup: 1654
  fsGroupChangePolicy: OnRootMismatch
  seccompProfile: { type: RuntimeDefault }
{{- with .Values.tlsSecret }}
volumes:
  - name: tls
    secret: { secretName: {{ quote . }} }
{{- end }}
{{- end }}

{{/* The certificate for the dike tool, in a hook or under kubectl exec. */}}
{{- define "dike.toolTls" -}}
- { name: DIKE_TLS_CA, value: /tls/ca.crt }
- { name: DIKE_TLS_CERT, value: /tls/tls.crt }
- { name: DIKE_TLS_KEY, value: /tls/tls.key }
- { name: DIKE_TLS_NODE_NAME, value: {{ .Release.Name | quote }} }
{{- end }}
