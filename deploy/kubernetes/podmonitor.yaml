apiVersion: monitoring.coreos.com/v1
kind: PodMonitor
metadata:
  name: onlink
  labels:
    app.kubernetes.io/name: onlink
spec:
  # Alerts and dashboards expect a job whose name begins with onlink.
  jobLabel: app.kubernetes.io/name
  namespaceSelector:
    matchNames: [kube-system]
  selector:
    matchLabels:
      app.kubernetes.io/name: onlink
  podMetricsEndpoints:
    - port: http
      interval: 15s
      relabelings:
        - action: replace
          sourceLabels: [__meta_kubernetes_pod_node_name]
          targetLabel: instance
        # A new pod continues the series of its node. Otherwise the alerts would count two agents there.
        - action: labeldrop
          regex: pod
