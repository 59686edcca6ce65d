apiVersion: networking.k8s.io/v1
kind: NetworkPolicy
metadata:
  name: shop
spec:
  podSelector:
    matchLabels:
      app: shop
  policyTypes:
    - Ingress
  ingress:
    # Allow cluster traffic only between nodes.
    - from:
        - podSelector:
            matchLabels:
              app: shop
      ports:
        - port: 6969
          protocol: UDP
        - port: 6969
          protocol: TCP
    # Clients, such as the CLI or a migration Job. Their label keeps them out of the app's Service.
    - from:
        - podSelector:
            matchLabels:
              nodosum-client: shop
      ports:
        - port: 6969
          protocol: TCP
    # The app's own port, by its name in the pod. Ports that are not listed here are blocked.
    - ports:
        - port: http
          protocol: TCP
    # Prometheus. Add `from` to hide the metrics from other pods.
    - ports:
        - port: 9464
          protocol: TCP
