# The manifest with TLS: kubectl apply -k samples/Bank/deploy
apiVersion: kustomize.config.k8s.io/v1beta1
kind: Kustomization
resources: [kubernetes.yaml]
patches:
  - path: tls-patch.yaml
