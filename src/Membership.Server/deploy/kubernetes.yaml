# Three replicas in Kubernetes 1.30 or later. See src/docs/operate/kubernetes.md for the image and the Secret.
---
# Gives each pod its name, such as membership-0.replicas.membership.svc.
apiVersion: v1
kind: Service
metadata: { name: replicas, namespace: membership }
spec:
  clusterIP: None
  # A pod is ready only after an election, so the replicas must find each other before that.
  publishNotReadyAddresses: true
  selector: { app: membership }
  ports:
    - { name: replicas, port: 7002, targetPort: replicas }
    - { name: metrics, port: 9464, targetPort: metrics }
---
# The address for clients: registry.membership.svc.
apiVersion: v1
kind: Service
metadata: { name: registry, namespace: membership }
spec:
  selector: { app: membership }
  ports:
    - { name: clients, port: 7001, targetPort: clients }
    - { name: https, port: 443, targetPort: https }
---
apiVersion: policy/v1
kind: PodDisruptionBudget
metadata: { name: membership, namespace: membership }
spec:
  maxUnavailable: 1
  selector:
    matchLabels: { app: membership }
---
apiVersion: apps/v1
kind: StatefulSet
metadata: { name: membership, namespace: membership }
spec:
  serviceName: replicas
  replicas: 3
  # The founders wait for each other, so all must start at once.
  podManagementPolicy: Parallel
  # A rolling update would stop a second voter while one is down. rollout.sh replaces the pods instead.
  updateStrategy: { type: OnDelete }
  selector:
    matchLabels: { app: membership }
  template:
    metadata:
      labels: { app: membership }
    spec:
      automountServiceAccountToken: false
      enableServiceLinks: false
      # A leader transfers its leadership before it stops.
      terminationGracePeriodSeconds: 60
      securityContext:
        runAsNonRoot: true
        runAsUser: 1654
        runAsGroup: 1654
        fsGroup: 1654
        fsGroupChangePolicy: OnRootMismatch
        seccompProfile: { type: RuntimeDefault }
      # Two voters never share a machine. Without a free machine, a pod stays Pending.
      affinity:
        podAntiAffinity:
          requiredDuringSchedulingIgnoredDuringExecution:
            - topologyKey: kubernetes.io/hostname
              labelSelector:
                matchLabels: { app: membership }
      containers:
        - name: replica
          # Replace this by the name of the image in your registry.
          image: registry.example/membership-server:2.1.0
          env:
            - { name: HOME, value: /var/lib/membership }
            # The tool collects a backup here before it writes to a pipe.
            - { name: TMPDIR, value: /var/lib/membership }
            - name: POD
              valueFrom:
                fieldRef: { fieldPath: metadata.name }
            # This ConfigMap exists only for the first start, so pods that lose their volumes cannot create an empty cluster.
            - name: MEMBERSHIP_BOOTSTRAP
              valueFrom:
                configMapKeyRef: { name: first-start, key: bootstrap, optional: true }
          args:
            - --id=$(POD)
            - --cluster=ops
            - "--replicas=\
              membership-0=membership-0.replicas.membership.svc:7002,\
              membership-1=membership-1.replicas.membership.svc:7002,\
              membership-2=membership-2.replicas.membership.svc:7002"
            - --data=/var/lib/membership/data
            # Network disks can stall for longer than the default election timeout.
            - --election-ms=1000-2000
            # [::] stands for all addresses of IPv6 and IPv4.
            - "--listen=[::]:7002"
            - "--listen-wire=[::]:7001"
            - --client-address=$(POD).replicas.membership.svc:7001
            - "--https=[::]:8443"
            - "--metrics=[::]:9464"
            - --secret-file=/run/membership/secret
            - --admin-tokens-file=/run/membership/tokens
            - --tls-authority=/run/membership/ca.pem
            - --tls-certificate=/run/membership/$(POD).pem
            - --tls-key=/run/membership/$(POD).key
            - --wire-tls-certificate=/run/membership/$(POD).pem
            - --wire-tls-key=/run/membership/$(POD).key
            - --log-format=json
          ports:
            - { name: clients, containerPort: 7001 }
            - { name: replicas, containerPort: 7002 }
            - { name: https, containerPort: 8443 }
            - { name: metrics, containerPort: 9464 }
          startupProbe:
            httpGet: { path: /health/live, port: metrics }
            periodSeconds: 2
            timeoutSeconds: 3
            failureThreshold: 300
          livenessProbe:
            httpGet: { path: /health/live, port: metrics }
            periodSeconds: 10
            timeoutSeconds: 5
            failureThreshold: 3
          readinessProbe:
            httpGet: { path: /health/ready, port: metrics }
            periodSeconds: 2
            timeoutSeconds: 3
            failureThreshold: 3
          lifecycle:
            # The pod serves until the Service has stopped sending it new connections.
            preStop:
              sleep: { seconds: 5 }
          resources:
            requests: { cpu: 250m, memory: 512Mi }
            limits: { memory: 512Mi }
          securityContext:
            allowPrivilegeEscalation: false
            readOnlyRootFilesystem: true
            capabilities: { drop: [ALL] }
          volumeMounts:
            - { name: data, mountPath: /var/lib/membership }
            - { name: secrets, mountPath: /run/membership, readOnly: true }
      volumes:
        - name: secrets
          # The mode is 0440.
          secret: { secretName: membership, defaultMode: 288 }
  volumeClaimTemplates:
    - metadata: { name: data }
      spec:
        accessModes: [ReadWriteOnce]
        resources:
          requests: { storage: 10Gi }
