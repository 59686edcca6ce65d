apiVersion: kustomize.config.k8s.io/v1beta1
kind: Kustomization
resources:
  - certificate.yaml
  - disruption-budget.yaml
  - network-policy.yaml
  - service.yaml
  - stateful-set.yaml
images:
  - name: shop
    newName: registry.example.com/shop
    newTag: 1.0.0
# Create these files yourself, and do not commit them.
secretGenerator:
  - name: shop-secrets
    files:
      - gossip.key
      - read.token
      - operate.token
