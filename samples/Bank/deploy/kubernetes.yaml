apiVersion: apps/v1
kind: StatefulSet
metadata:
  name: bank
spec:
  # 3 to 32. Further pods join by themselves. Drain a node before you lower the count.
  # Change it here. The next apply would undo "kubectl scale", and stop the added pods without a drain.
  replicas: 3
  serviceName: bank-nodes
  # Bootstrap needs all three seeds, so no pod may wait for another to be ready.
  podManagementPolicy: Parallel
  # Run rollout.sh after each change. RollingUpdate would stop a pod while another is down, which costs the quorum.
  updateStrategy: { type: OnDelete }
  selector:
    matchLabels: { app: bank }
  template:
    metadata:
      labels: { app: bank }
    spec:
      terminationGracePeriodSeconds: 45
      automountServiceAccountToken: false
      securityContext: { runAsNonRoot: true, runAsUser: 1654, fsGroup: 1654, seccompProfile: { type: RuntimeDefault } }
      topologySpreadConstraints:
        - topologyKey: kubernetes.io/hostname
          maxSkew: 1
          # Use DoNotSchedule in production: a machine with two pods can take a quorum down.
          whenUnsatisfiable: ScheduleAnyway
          labelSelector:
            matchLabels: { app: bank }
      containers:
        - name: bank
          image: bank:1
          securityContext: { allowPrivilegeEscalation: false, capabilities: { drop: [ALL] } }
          ports:
            - { name: dike, containerPort: 7400 }
            - { name: http, containerPort: 8080 }
          env:
            - name: NAMESPACE
              valueFrom:
                fieldRef: { fieldPath: metadata.namespace }
            - name: Dike__Node__Name
              valueFrom:
                fieldRef: { fieldPath: metadata.name }
            - name: DOMAIN
              value: bank-nodes.$(NAMESPACE).svc
            - name: Dike__Node__Advertise
              value: $(Dike__Node__Name).$(DOMAIN):7400
            - name: Dike__Cluster__Name
              value: bank
            # Create it once: kubectl create secret generic bank-secret --from-file=secret=<(openssl rand -hex 32)
            - name: Dike__Cluster__Secret
              valueFrom:
                secretKeyRef: { name: bank-secret, key: secret }
            # These stay the same at any replica count.
            - name: Dike__Cluster__Seeds
              value: bank-0.$(DOMAIN):7400,bank-1.$(DOMAIN):7400,bank-2.$(DOMAIN):7400
          # Allows ten minutes for loading the data.
          startupProbe:
            httpGet: { path: /health/started, port: http }
            periodSeconds: 5
            timeoutSeconds: 5
            failureThreshold: 120
          livenessProbe:
            httpGet: { path: /health/live, port: http }
            timeoutSeconds: 5
            failureThreshold: 6
          readinessProbe:
            httpGet: { path: /health/caught-up, port: http }
            periodSeconds: 5
            timeoutSeconds: 5
          # Services drop a pod while it is told to stop, not before. It keeps serving until they have.
          lifecycle:
            preStop:
              sleep: { seconds: 5 }
          resources:
            requests: { cpu: 500m, memory: 1Gi }
            limits: { memory: 1Gi }
          volumeMounts:
            - { name: data, mountPath: /var/lib/bank }
  volumeClaimTemplates:
    - metadata:
        name: data
      spec:
        accessModes: [ReadWriteOnce]
        resources:
          requests: { storage: 5Gi }
---
apiVersion: v1
kind: Service
metadata:
  name: bank-nodes
spec:
  clusterIP: None
  # Nodes must find each other before they can become ready.
  publishNotReadyAddresses: true
  selector: { app: bank }
  ports:
    - { name: dike, port: 7400 }
---
apiVersion: v1
kind: Service
metadata:
  name: bank
spec:
  selector: { app: bank }
  ports:
    - { name: http, port: 80, targetPort: http }
---
apiVersion: policy/v1
kind: PodDisruptionBudget
metadata:
  name: bank
spec:
  # A partition has three replicas, however many pods there are.
  maxUnavailable: 1
  selector:
    matchLabels: { app: bank }
---
# Keeps other pods away from the Dike port. This policy needs a network plugin that enforces it.
apiVersion: networking.k8s.io/v1
kind: NetworkPolicy
metadata:
  name: bank
spec:
  podSelector:
    matchLabels: { app: bank }
  ingress:
    - ports: [{ port: 8080 }]
    - ports: [{ port: 7400 }]
      from:
        - podSelector:
            matchLabels: { app: bank }
