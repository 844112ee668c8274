apiVersion: apps/v1
kind: DaemonSet
metadata:
  name: onlink
  namespace: kube-system
  labels:
    app.kubernetes.io/name: onlink
spec:
  selector:
    matchLabels:
      app.kubernetes.io/name: onlink
  minReadySeconds: 5
  updateStrategy:
    type: RollingUpdate
    rollingUpdate:
      maxUnavailable: 1
  template:
    metadata:
      labels:
        app.kubernetes.io/name: onlink
    spec:
      hostNetwork: true
      # The node's resolver: cluster DNS needs this network.
      dnsPolicy: Default
      priorityClassName: system-node-critical
      nodeSelector:
        kubernetes.io/os: linux
      # A node is not ready until this pod has written its CNI configuration.
      tolerations:
        - operator: Exists
      serviceAccountName: onlink
      # A Service named onlink would add variables such as ONLINK_PORT, which the agent rejects as unknown settings.
      enableServiceLinks: false
      terminationGracePeriodSeconds: 20
      initContainers:
        # Modules, sysctls and CNI plugins.
        - name: node
          image: localhost/onlink
          command: [onlink-prepare-node]
          env:
            - {name: CNI_DIRECTORY, value: /etc/cni/net.d}
          securityContext:
            runAsUser: 0
            allowPrivilegeEscalation: false
            readOnlyRootFilesystem: true
            capabilities:
              drop: [ALL]
              add: [NET_ADMIN, SYS_CHROOT, SYS_MODULE]
            seLinuxOptions: {type: spc_t}
            seccompProfile:
              type: RuntimeDefault
          volumeMounts:
            - {name: root, mountPath: /node, readOnly: true}
            - {name: sysctls, mountPath: /host/proc/sys/net}
            - {name: plugins, mountPath: /host/opt/cni/bin}
            - {name: tmpfiles, mountPath: /host/etc/tmpfiles.d}
        # The mesh key, the subnet and the pod network.
        - name: cluster
          image: localhost/onlink
          args: [kubernetes]
          envFrom:
            - configMapRef:
                name: onlink
          env:
            - name: POD_UID
              valueFrom:
                fieldRef:
                  fieldPath: metadata.uid
            - name: ONLINK_NODE_NAME
              valueFrom:
                fieldRef:
                  fieldPath: spec.nodeName
            - name: ONLINK_SEED
              valueFrom:
                configMapKeyRef: {name: onlink-seeds, key: seeds, optional: true}
          securityContext:
            runAsUser: 0
            allowPrivilegeEscalation: false
            readOnlyRootFilesystem: true
            capabilities:
              drop: [ALL]
            seLinuxOptions: {type: spc_t}
            seccompProfile:
              type: RuntimeDefault
          volumeMounts:
            - {name: key, mountPath: /etc/onlink, readOnly: true}
            - {name: run, mountPath: /run/onlink}
            - {name: state, mountPath: /var/lib/onlink}
      containers:
        - name: onlink
          image: localhost/onlink
          args: [agent]
          envFrom:
            - configMapRef:
                name: onlink
          env:
            - name: ONLINK_NODE_NAME
              valueFrom:
                fieldRef:
                  fieldPath: spec.nodeName
            # Empty while the Node waits for a cloud controller. With status.hostIP, the kubelet would not start the container then.
            - name: ONLINK_NODE_IP
              valueFrom:
                fieldRef:
                  fieldPath: status.podIP
            # Only for hosts outside the cluster. The Nodes are seeds anyway.
            - name: ONLINK_SEED
              valueFrom:
                configMapKeyRef: {name: onlink-seeds, key: seeds, optional: true}
            - {name: ONLINK_CONFIG, value: /var/lib/onlink/kubernetes.yaml}
            - {name: ONLINK_KUBERNETES, value: "true"}
            - {name: ONLINK_CNI, value: /etc/cni/net.d}
          ports:
            - name: http
              containerPort: 5115
          startupProbe:
            httpGet: {path: /livez, port: http}
            periodSeconds: 2
            timeoutSeconds: 2
            failureThreshold: 150
          livenessProbe:
            httpGet: {path: /livez, port: http}
            timeoutSeconds: 5
          readinessProbe:
            httpGet: {path: "/readyz?strict", port: http}
            periodSeconds: 5
            timeoutSeconds: 5
          resources:
            requests: {cpu: 250m, memory: 96Mi}
            limits: {memory: 384Mi}
          securityContext:
            # Other users do not get added capabilities, and the directories of the node belong to root.
            runAsUser: 0
            allowPrivilegeEscalation: false
            readOnlyRootFilesystem: true
            capabilities:
              drop: [ALL]
              add: [NET_ADMIN]
            seLinuxOptions: {type: spc_t}
            seccompProfile:
              type: RuntimeDefault
          volumeMounts:
            - {name: key, mountPath: /etc/onlink, readOnly: true}
            - {name: settings, mountPath: /etc/onlink-settings, readOnly: true}
            # For forwarding and the sysctls of the bridge: /proc/sys is read-only in a container.
            - {name: sysctls, mountPath: /host/proc/sys/net}
            - {name: cni, mountPath: /etc/cni/net.d}
            - {name: ipam, mountPath: /run/cni/networks, readOnly: true}
            - {name: run, mountPath: /run/onlink}
            - {name: state, mountPath: /var/lib/onlink}
            # With the rights for the fast path, an open cgroup is enough to attach eBPF programs to all its processes.
            - {name: no-cgroups, mountPath: /sys/fs/cgroup, readOnly: true}
      volumes:
        - name: no-cgroups
          emptyDir: {}
        - name: key
          projected:
            defaultMode: 256 # 0400
            sources:
              - secret: {name: onlink-cluster}
              # A key of your own has priority.
              - secret: {name: onlink-key, optional: true}
              # So that the agent sees which of them have a key.
              - secret: {name: onlink-cluster, optional: true, items: [{key: key, path: onlink-cluster}]}
              - secret: {name: onlink-key, optional: true, items: [{key: key, path: onlink-key}]}
        # The kubelet keeps only mounted ConfigMaps in its cache. It needs them to restart the agent while the API server is down.
        - name: settings
          projected:
            sources:
              - configMap: {name: onlink}
              - configMap: {name: onlink-seeds, optional: true}
        - name: root
          hostPath: {path: /, type: Directory}
        - name: plugins
          hostPath: {path: /opt/cni/bin, type: DirectoryOrCreate}
        - name: tmpfiles
          hostPath: {path: /etc/tmpfiles.d, type: DirectoryOrCreate}
        - name: sysctls
          hostPath: {path: /proc/sys/net, type: Directory}
        - name: cni
          hostPath: {path: /etc/cni/net.d, type: DirectoryOrCreate}
        - name: ipam
          hostPath: {path: /run/cni/networks, type: DirectoryOrCreate}
        - name: run
          hostPath: {path: /run/onlink, type: DirectoryOrCreate}
        - name: state
          hostPath: {path: /var/lib/onlink, type: DirectoryOrCreate}
