apiVersion: v1
kind: ServiceAccount
metadata:
  name: onlink
  namespace: kube-system
  labels:
    app.kubernetes.io/name: onlink
---
# The first agent writes the mesh key and the kind of subnets into it. Applying this again keeps them.
apiVersion: v1
kind: Secret
metadata:
  name: onlink-cluster
  namespace: kube-system
  annotations:
    helm.sh/resource-policy: keep
  labels:
    app.kubernetes.io/name: onlink
---
apiVersion: rbac.authorization.k8s.io/v1
kind: Role
metadata:
  name: onlink
  namespace: kube-system
  labels:
    app.kubernetes.io/name: onlink
rules:
  - apiGroups: [""]
    resources: [secrets]
    resourceNames: [onlink-cluster]
    verbs: [get, patch]
  # For the pod network.
  - apiGroups: [""]
    resources: [configmaps]
    resourceNames: [kubeadm-config]
    verbs: [get]
---
apiVersion: rbac.authorization.k8s.io/v1
kind: RoleBinding
metadata:
  name: onlink
  namespace: kube-system
  labels:
    app.kubernetes.io/name: onlink
roleRef: {apiGroup: rbac.authorization.k8s.io, kind: Role, name: onlink}
subjects:
  - kind: ServiceAccount
    name: onlink
    namespace: kube-system
---
apiVersion: rbac.authorization.k8s.io/v1
kind: ClusterRole
metadata:
  name: onlink
  labels:
    app.kubernetes.io/name: onlink
rules:
  - apiGroups: [""]
    resources: [nodes]
    verbs: [get, list]
  # For the condition NetworkUnavailable, and the label onlink/subnet.
  - apiGroups: [""]
    resources: [nodes/status]
    verbs: [patch]
---
apiVersion: rbac.authorization.k8s.io/v1
kind: ClusterRoleBinding
metadata:
  name: onlink
  labels:
    app.kubernetes.io/name: onlink
roleRef: {apiGroup: rbac.authorization.k8s.io, kind: ClusterRole, name: onlink}
subjects:
  - kind: ServiceAccount
    name: onlink
    namespace: kube-system
