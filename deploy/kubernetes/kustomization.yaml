# Onlink as the pod network of a cluster; see docs/kubernetes.md.
apiVersion: kustomize.config.k8s.io/v1beta1
kind: Kustomization
namespace: kube-system
resources:
  - access.yaml
  - daemonset.yaml
  # - network-policy.yaml
images:
  # The registry to which you have pushed the image.
  - name: localhost/onlink
    newName: localhost/onlink
    newTag: 0.9.0
configMapGenerator:
  # Any setting can be added as a variable. After a change, "kubectl apply -k" restarts the agents one by one.
  - name: onlink
    namespace: kube-system
    literals:
      - ONLINK_OVERLAY_UNREACHABLE=true
      - ONLINK_BRIDGE=onlink0
      - ONLINK_MASQUERADE=true
      - ONLINK_FORWARD_RULES=true
