# For a new cluster. It needs the Secret bank-tls, as in docs/operations/deploy.md.
apiVersion: apps/v1
kind: StatefulSet
metadata:
  name: bank
spec:
  template:
    spec:
      containers:
        - name: bank
          env:
            - { name: Dike__Tls__TrustedCa, value: /tls/ca.crt }
            - { name: Dike__Tls__Certificate__Path, value: /tls/tls.crt }
            - { name: Dike__Tls__Certificate__KeyPath, value: /tls/tls.key }
            # All pods mount one Secret, so they share the name in its certificate.
            - { name: Dike__Tls__NodeName, value: bank }
            # For the dike tool under kubectl exec.
            - { name: DIKE_TLS_CA, value: /tls/ca.crt }
            - { name: DIKE_TLS_CERT, value: /tls/tls.crt }
            - { name: DIKE_TLS_KEY, value: /tls/tls.key }
            - { name: DIKE_TLS_NODE_NAME, value: bank }
          volumeMounts:
            # With a subPath, a renewed certificate would not reach the pod.
            - { name: tls, mountPath: /tls, readOnly: true }
      volumes:
        - name: tls
          secret: { secretName: bank-tls }
