apiVersion: v1
kind: Service
metadata:
  name: {{ .Release.Name }}-nodes
spec:
  clusterIP: None
  # Nodes must find each other before they can become ready.
  publishNotReadyAddresses: true
  selector: {{ include "dike.nodeLabels" . }}
  ports:
    - { name: dike, port: 7400 }
---
apiVersion: v1
kind: Service
metadata:
  name: {{ .Release.Name }}
spec:
  selector: {{ include "dike.nodeLabels" . }}
  ports:
    - { name: http, port: 80, targetPort: http }
---
# Keeps other pods away from the Dike port. This policy needs a network plugin that enforces it.
apiVersion: networking.k8s.io/v1
kind: NetworkPolicy
metadata:
  name: {{ .Release.Name }}
spec:
  podSelector:
    matchLabels: {{ include "dike.nodeLabels" . }}
  ingress:
    - ports: [{ port: 8080 }]
    - ports: [{ port: 7400 }]
      from:
        - podSelector:
            matchLabels: { app.kubernetes.io/instance: {{ .Release.Name | quote }} }
