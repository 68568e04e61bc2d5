{{- $name := .Release.Name }}
{{- $events := dict "drain" "pre-upgrade,pre-rollback" "rollout" "post-install,post-upgrade,post-rollback" }}
{{- /* Argo CD would start a post-upgrade hook only once all pods are ready, so it could never replace a broken one. */}}
{{- $phases := dict "secret" "PreSync" "drain" "PreSync" "rollout" "Sync" }}
{{- $secret := include "dike.secret" . }}
{{- $createsSecret := and $secret (not .Values.existingSecret) }}
{{- if $createsSecret }}
{{- $_ := set $events "secret" "pre-install,pre-upgrade" }}
{{- end }}
{{- /* During the first step from plaintext, some nodes do not accept TLS yet. */}}
{{- $usesTls := ne (.Values.tlsMode | default "") "Allowed" }}
{{- $pods := list }}
{{- $claims := list }}
{{- range until 32 }}
{{- $pods = append $pods (printf "%s-%d" $name .) }}
{{- if ge . 3 }}
{{- $claims = append $claims (printf "data-%s-%d" $name .) }}
{{- end }}
{{- end }}
{{- /* A rollback runs the hooks of an earlier revision, under a later number. */}}
{{- $records := list }}
{{- range untilStep (add1 .Release.Revision | int) (add .Release.Revision 101 | int) 1 }}
{{- $records = append $records (printf "sh.helm.release.v1.%s.v%d" $name .) }}
{{- end }}
{{- /* The permissions are hooks too, so they exist only while a hook runs. */}}
{{- $access := dict "helm.sh/hook" (printf "pre-install,%s,%s" $events.drain $events.rollout) "helm.sh/hook-weight" "-2" }}
{{- $_ := set $access "helm.sh/hook-delete-policy" "before-hook-creation,hook-succeeded" }}
{{- $_ := set $access "argocd.argoproj.io/hook" "PreSync,Sync" }}
apiVersion: v1
kind: ServiceAccount
metadata:
  name: {{ $name }}-hook
  annotations: {{ toJson $access }}
---
apiVersion: rbac.authorization.k8s.io/v1
kind: Role
metadata:
  name: {{ $name }}-hook
  annotations: {{ toJson $access }}
rules:
  - { apiGroups: [apps], resources: [statefulsets], verbs: [get], resourceNames: [{{ quote $name }}] }
  - { apiGroups: [""], resources: [pods, persistentvolumeclaims], verbs: [get, list, watch] }
  - { apiGroups: [""], resources: [pods], verbs: [delete], resourceNames: {{ toJson $pods }} }
  - { apiGroups: [""], resources: [pods/eviction], verbs: [create], resourceNames: {{ toJson $pods }} }
  - { apiGroups: [""], resources: [persistentvolumeclaims], verbs: [patch, delete], resourceNames: {{ toJson $claims }} }
  - { apiGroups: [""], resources: [secrets], verbs: [get, patch], resourceNames: {{ toJson $records }} }
  {{- if $createsSecret }}
  - { apiGroups: [""], resources: [secrets], verbs: [create] }
  {{- end }}
---
apiVersion: rbac.authorization.k8s.io/v1
kind: RoleBinding
metadata:
  name: {{ $name }}-hook
  annotations: {{ toJson $access }}
roleRef: { apiGroup: rbac.authorization.k8s.io, kind: Role, name: {{ $name }}-hook }
subjects:
  - { kind: ServiceAccount, name: {{ $name }}-hook, namespace: {{ .Release.Namespace | quote }} }
{{- range $job, $when := $events }}
---
apiVersion: batch/v1
kind: Job
metadata:
  name: {{ $name }}-{{ $job }}
  annotations:
    helm.sh/hook: {{ $when }}
    argocd.argoproj.io/hook: {{ get $phases $job }}
    {{- if eq $job "secret" }}
    helm.sh/hook-weight: "-1"
    {{- end }}
    # A failed Job stays for its log, until the next run.
    helm.sh/hook-delete-policy: before-hook-creation,hook-succeeded
    helm.sh/hook-output-log-policy: hook-failed
spec:
  backoffLimit: 0
  # If a host's drain or a preemption stops the hook, it starts again and continues.
  podFailurePolicy:
    rules:
      - { action: Ignore, onPodConditions: [{ type: DisruptionTarget, status: "True" }] }
  activeDeadlineSeconds: {{ int $.Values.hookDeadlineSeconds }}
  template:
    metadata:
      labels: {{ include "dike.hookLabels" $ }}
    spec:
      {{- include "dike.pod" $ | nindent 6 }}
      serviceAccountName: {{ $name }}-hook
      restartPolicy: Never
      # As process 1, bash ignores SIGTERM. A replaced hook must not run beside its successor.
      terminationGracePeriodSeconds: 1
      containers:
        - name: {{ $job }}
          image: {{ required "Build the chart's hooks/Dockerfile, and set hookImage to that image." $.Values.hookImage | quote }}
          securityContext: { allowPrivilegeEscalation: false, capabilities: { drop: [ALL] } }
          terminationMessagePolicy: FallbackToLogsOnError
          resources:
            requests: { cpu: 50m, memory: 128Mi }
            limits: { memory: 512Mi }
          env:
            - { name: HOME, value: /tmp }
            - { name: NAME, value: {{ quote $name }} }
            - { name: NAMESPACE, value: {{ $.Release.Namespace | quote }} }
            - { name: REPLICAS, value: {{ $.Values.replicas | quote }} }
            - { name: SEEDS, value: {{ include "dike.seeds" $ | quote }} }
            - { name: RECORDS, value: {{ join " " $records | quote }} }
            {{- if and $secret $usesTls (ne $job "secret") }}
            - name: DIKE_SECRET
              valueFrom:
                secretKeyRef: { name: {{ quote $secret }}, key: secret }
            {{- end }}
            {{- if and $.Values.tlsSecret $usesTls }}
            {{- include "dike.toolTls" $ | nindent 12 }}
          volumeMounts:
            - { name: tls, mountPath: /tls, readOnly: true }
            {{- end }}
          command:
            - bash
            - -c
            # Kubernetes would turn $$ into $, and expand $(NAME).
            - |
              {{- print ($.Files.Get "hooks/prelude.sh") ($.Files.Get (printf "hooks/%s.sh" $job)) | replace "$" "$$" | nindent 14 }}
{{- end }}
