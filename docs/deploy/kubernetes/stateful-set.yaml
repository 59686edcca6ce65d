apiVersion: apps/v1
kind: StatefulSet
metadata:
  name: shop
  labels:
    app: shop
spec:
  serviceName: shop
  replicas: 3
  # The first pod becomes ready only after another one has started.
  podManagementPolicy: Parallel
  selector:
    matchLabels:
      app: shop
  template:
    metadata:
      labels:
        app: shop
        # The cluster's name. The alerts recognize a pod by it even if no scrape has ever succeeded.
        nodosum: shop
      annotations:
        prometheus.io/scrape: "true"
        prometheus.io/port: "6970"
    spec:
      # 5 s of preStop, 30 s to drain, and a margin.
      terminationGracePeriodSeconds: 45
      enableServiceLinks: false
      automountServiceAccountToken: false
      securityContext:
        runAsNonRoot: true
        runAsUser: 1000
        runAsGroup: 1000
        fsGroup: 1000
        seccompProfile:
          type: RuntimeDefault
      containers:
        - name: shop
          image: shop
          ports:
            # Your app's port. The network policy allows it by this name.
            - name: http
              containerPort: 3000
              protocol: TCP
            - name: gossip
              containerPort: 6969
              protocol: UDP
            - name: mesh
              containerPort: 6969
              protocol: TCP
            - name: admin
              containerPort: 6970
              protocol: TCP
          env:
            - name: NODOSUM_NODE_ID
              valueFrom:
                fieldRef:
                  fieldPath: metadata.name
            - name: NODOSUM_DISCOVERY__KUBERNETES__SERVICE
              value: shop
            - name: NODOSUM_DISCOVERY__KUBERNETES__NAMESPACE
              valueFrom:
                fieldRef:
                  fieldPath: metadata.namespace
            # More than half of the replicas.
            - name: NODOSUM_JOIN__EXPECT
              value: "2"
            - name: NODOSUM_IDENTITY__MATCH
              value: cluster
            - name: NODOSUM_IDENTITY__CERTIFICATE_FILE
              value: /run/certificate/tls.crt
            - name: NODOSUM_IDENTITY__KEY_FILE
              value: /run/certificate/tls.key
            - name: NODOSUM_IDENTITY__CA_FILE
              value: /run/certificate/ca.crt
            - name: NODOSUM_GOSSIP_KEYS_FILE
              value: /run/secrets/shop/gossip.key
            - name: NODOSUM_ADMIN__HOST
              value: 0.0.0.0
            - name: NODOSUM_ADMIN__TOKENS__READ_FILE
              value: /run/secrets/shop/read.token
            # The runbooks read the errors of jobs, replay them, drain nodes and take profiles.
            - name: NODOSUM_ADMIN__TOKENS__OPERATE_FILE
              value: /run/secrets/shop/operate.token
            - name: NODOSUM_ADMIN__TOKENS__PAYLOADS_FILE
              value: /run/secrets/shop/operate.token
            # Scrapes by annotation send no token. The API still requires one.
            - name: NODOSUM_ADMIN__PUBLIC_METRICS
              value: "true"
            - name: NODOSUM_DATA_DIRECTORY
              value: /data
          startupProbe:
            httpGet:
              path: /livez
              port: admin
            periodSeconds: 2
            failureThreshold: 60
          readinessProbe:
            httpGet:
              path: /readyz
              port: admin
            periodSeconds: 5
            failureThreshold: 2
          livenessProbe:
            httpGet:
              path: /livez
              port: admin
            periodSeconds: 10
            failureThreshold: 6
          lifecycle:
            preStop:
              # Give load balancers time to remove this pod.
              exec:
                command:
                  - sleep
                  - "5"
          resources:
            requests:
              cpu: 500m
              memory: 256Mi
            limits:
              memory: 512Mi
          securityContext:
            allowPrivilegeEscalation: false
            readOnlyRootFilesystem: true
            capabilities:
              drop:
                - ALL
          volumeMounts:
            # Mount whole directories, because subPath mounts are never updated.
            - name: certificate
              mountPath: /run/certificate
              readOnly: true
            - name: secrets
              mountPath: /run/secrets/shop
              readOnly: true
            - name: data
              mountPath: /data
            - name: tmp
              mountPath: /tmp
      volumes:
        - name: certificate
          secret:
            secretName: shop-certificate
        - name: secrets
          secret:
            secretName: shop-secrets
        - name: tmp
          emptyDir: {}
  volumeClaimTemplates:
    - metadata:
        name: data
      spec:
        accessModes:
          - ReadWriteOnce
        resources:
          requests:
            storage: 1Gi
