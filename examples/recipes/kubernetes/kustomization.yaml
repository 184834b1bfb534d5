apiVersion: kustomize.config.k8s.io/v1beta1
kind: Kustomization
configMapGenerator:
  - name: app
    files: [app.json]
secretGenerator:
  - name: app
    files: [db-password]
