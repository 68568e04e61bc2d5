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

{{/* The name of the Secret with the cluster's secret. Empty if the cluster has none. */}}
{{- define "dike.secret" -}}
{{- if .Values.existingSecret -}}
{{ .Values.existingSecret }}
{{- else if not (or .Values.tlsSecret .Values.insecure) -}}
{{ .Release.Name }}-secret
{{- end -}}
{{- end }}

{{/* A pod with TLS alone could not talk to the plaintext pods that still run. Without access to the cluster, lookup finds nothing. */}}
{{- define "dike.requireSteps" -}}
{{- $live := lookup "apps/v1" "StatefulSet" .Release.Namespace .Release.Name }}
{{- if and $live (include "dike.secret" .) (not .Values.tlsMode) }}
{{- if not (regexMatch "Dike__Cluster__Secret|Dike__Tls__" (toJson $live.spec.template)) }}
{{- fail "The running pods speak plaintext. Upgrade with tlsMode=Allowed, then Preferred, then Required. Or set insecure=true." }}
{{- end }}
{{- end }}
{{- end }}

{{/* The certificate for the dike tool, in a hook or under kubectl exec. */}}
{{- define "dike.toolTls" -}}
- { name: DIKE_TLS_CA, value: /tls/ca.crt }
- { name: DIKE_TLS_CERT, value: /tls/tls.crt }
- { name: DIKE_TLS_KEY, value: /tls/tls.key }
- { name: DIKE_TLS_NODE_NAME, value: {{ .Release.Name | quote }} }
{{- end }}
