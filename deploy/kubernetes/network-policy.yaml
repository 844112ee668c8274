# kube-network-policies, which enforces NetworkPolicy beside the agent.
apiVersion: v1
kind: ServiceAccount
metadata:
  name: onlink-policy
  namespace: kube-system
  labels:
    app.kubernetes.io/name: onlink-policy
---
apiVersion: rbac.authorization.k8s.io/v1
kind: ClusterRole
metadata:
  name: onlink-policy
  labels:
    app.kubernetes.io/name: onlink-policy
rules:
  - apiGroups: [""]
    resources: [namespaces, pods]
    verbs: [list, watch]
  - apiGroups: [networking.k8s.io]
    resources: [networkpolicies]
    verbs: [list, watch]
---
apiVersion: rbac.authorization.k8s.io/v1
kind: ClusterRoleBinding
metadata:
  name: onlink-policy
  labels:
    app.kubernetes.io/name: onlink-policy
roleRef: {apiGroup: rbac.authorization.k8s.io, kind: ClusterRole, name: onlink-policy}
subjects:
  - kind: ServiceAccount
    name: onlink-policy
    namespace: kube-system
---
apiVersion: apps/v1
kind: DaemonSet
metadata:
  name: onlink-policy
  namespace: kube-system
  labels:
    app.kubernetes.io/name: onlink-policy
spec:
  selector:
    matchLabels:
      app.kubernetes.io/name: onlink-policy
  template:
    metadata:
      labels:
        app.kubernetes.io/name: onlink-policy
    spec:
      hostNetwork: true
      priorityClassName: system-node-critical
      serviceAccountName: onlink-policy
      nodeSelector:
        kubernetes.io/os: linux
      tolerations:
        - operator: Exists
      containers:
        - name: policy
          image: registry.k8s.io/networking/kube-network-policies:v1.1.1
          # Only with --fail-open=false does it delete its nftables table when it is stopped.
          args: [/bin/netpol, --hostname-override=$(NODE), --fail-open=false]
          env:
            - name: NODE
              valueFrom:
                fieldRef:
                  fieldPath: spec.nodeName
          resources:
            requests: {cpu: 100m, memory: 64Mi}
          securityContext:
            privileged: true
          volumeMounts:
            - {name: nri, mountPath: /var/run/nri}
            - {name: netns, mountPath: /var/run/netns, mountPropagation: HostToContainer}
      volumes:
        - name: nri
          hostPath: {path: /var/run/nri, type: DirectoryOrCreate}
        - name: netns
          hostPath: {path: /var/run/netns, type: DirectoryOrCreate}
