apiVersion: apps/v1
kind: DaemonSet
metadata:
  name: onlink
  labels:
    app.kubernetes.io/name: onlink
spec:
  selector:
    matchLabels:
      app.kubernetes.io/name: onlink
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
      automountServiceAccountToken: false
      # A Service named onlink would add variables such as ONLINK_PORT, which the agent rejects as unknown settings.
      enableServiceLinks: false
      terminationGracePeriodSeconds: 20
      initContainers:
        # After a boot, pods must wait for the agent: another node may have taken the subnet.
        - name: prepare
          image: localhost/onlink
          command: [sh, -c, "echo 'r! /etc/cni/net.d/10-onlink.conflist' >/host/etc/tmpfiles.d/onlink.conf || true"]
          securityContext:
            runAsUser: 0
            allowPrivilegeEscalation: false
            readOnlyRootFilesystem: true
            capabilities:
              drop: [ALL]
            seccompProfile:
              type: RuntimeDefault
          volumeMounts:
            - {name: tmpfiles, mountPath: /host/etc/tmpfiles.d}
      containers:
        - name: onlink
          image: localhost/onlink
          args: [agent, --cni=/etc/cni/net.d]
          envFrom:
            - configMapRef:
                name: onlink
          env:
            - name: ONLINK_NODE_NAME
              valueFrom:
                fieldRef:
                  fieldPath: spec.nodeName
            - name: ONLINK_NODE_IP
              valueFrom:
                fieldRef:
                  fieldPath: status.hostIP
            - name: ONLINK_SEED
              valueFrom:
                configMapKeyRef:
                  name: onlink-seeds
                  key: seeds
            - name: ONLINK_HTTP
              value: $(ONLINK_NODE_IP):5115
          ports:
            - name: http
              containerPort: 5115
          startupProbe:
            httpGet: {path: /livez, port: http}
            periodSeconds: 2
            timeoutSeconds: 2
            failureThreshold: 60
          livenessProbe:
            httpGet: {path: /livez, port: http}
            timeoutSeconds: 5
          readinessProbe:
            httpGet: {path: /readyz, port: http}
            periodSeconds: 5
            timeoutSeconds: 5
          resources:
            requests: {cpu: 50m, memory: 96Mi}
            limits: {memory: 384Mi}
          securityContext:
            # Other users do not get added capabilities, and the directories of the node belong to root.
            runAsUser: 0
            allowPrivilegeEscalation: false
            readOnlyRootFilesystem: true
            capabilities:
              drop: [ALL]
              add: [NET_ADMIN]
            seccompProfile:
              type: RuntimeDefault
          volumeMounts:
            - {name: key, mountPath: /etc/onlink, readOnly: true}
            # For forwarding and the sysctls of the bridge: /proc/sys is read-only in a container.
            - {name: sysctls, mountPath: /host/proc/sys/net}
            - {name: cni, mountPath: /etc/cni/net.d}
            - {name: ipam, mountPath: /run/cni/networks, readOnly: true}
            - {name: run, mountPath: /run/onlink}
            - {name: state, mountPath: /var/lib/onlink}
      volumes:
        - name: key
          secret:
            secretName: onlink-key
            defaultMode: 256 # 0400
        - name: sysctls
          hostPath: {path: /proc/sys/net, type: Directory}
        - name: tmpfiles
          hostPath: {path: /etc/tmpfiles.d, type: DirectoryOrCreate}
        - name: cni
          hostPath: {path: /etc/cni/net.d, type: DirectoryOrCreate}
        - name: ipam
          hostPath: {path: /run/cni/networks, type: DirectoryOrCreate}
        - name: run
          hostPath: {path: /run/onlink, type: DirectoryOrCreate}
        - name: state
          hostPath: {path: /var/lib/onlink, type: DirectoryOrCreate}
