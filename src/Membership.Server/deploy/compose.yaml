# Three replicas on one machine, for a trial. See src/docs/operate/install.md for the image and the files in ./cluster.
name: membership

x-replica: &replica
  image: membership-server
  # The image is built locally. A public image with the same name may come from someone else.
  pull_policy: never
  # The account that owns ./cluster, as UID:GID.
  user: ${OWNER:?see src/docs/operate/install.md}
  working_dir: /cluster
  volumes: ["./cluster:/cluster"]
  restart: on-failure
  # A leader transfers its leadership before it stops.
  stop_grace_period: 45s
  healthcheck:
    test: [CMD, /app/membership-server, probe]
    interval: 10s
    timeout: 10s
    start_period: 60s

x-settings: &settings
  # .NET reads the user's certificates from this folder.
  HOME: /cluster
  MEMBERSHIP_CLUSTER: ops
  MEMBERSHIP_REPLICAS: a=a:7002/a:7003,b=b:7002/b:7003,c=c:7002/c:7003
  # Set BOOTSTRAP=true for the first start only.
  MEMBERSHIP_BOOTSTRAP: "${BOOTSTRAP:-false}"
  MEMBERSHIP_LISTEN: 0.0.0.0:7002
  MEMBERSHIP_LISTEN_PEERS: 0.0.0.0:7003
  MEMBERSHIP_LISTEN_WIRE: 0.0.0.0:7001
  MEMBERSHIP_METRICS: 0.0.0.0:9464
  MEMBERSHIP_SECRET_FILE: secret
  MEMBERSHIP_ADMIN_TOKENS_FILE: tokens
  MEMBERSHIP_TLS_AUTHORITY: tls/ca.pem

services:
  a:
    <<: *replica
    ports: ["127.0.0.1:7001:7001"]
    environment:
      <<: *settings
      MEMBERSHIP_ID: a
      MEMBERSHIP_DATA: a
      MEMBERSHIP_BACKUPS: backups
      MEMBERSHIP_TLS_CERTIFICATE: tls/a.pem
      MEMBERSHIP_TLS_KEY: tls/a.key
      MEMBERSHIP_WIRE_TLS_CERTIFICATE: tls/a.pem
      MEMBERSHIP_WIRE_TLS_KEY: tls/a.key
  b:
    <<: *replica
    ports: ["127.0.0.1:7011:7001"]
    environment:
      <<: *settings
      MEMBERSHIP_ID: b
      MEMBERSHIP_DATA: b
      MEMBERSHIP_TLS_CERTIFICATE: tls/b.pem
      MEMBERSHIP_TLS_KEY: tls/b.key
      MEMBERSHIP_WIRE_TLS_CERTIFICATE: tls/b.pem
      MEMBERSHIP_WIRE_TLS_KEY: tls/b.key
  c:
    <<: *replica
    ports: ["127.0.0.1:7021:7001"]
    environment:
      <<: *settings
      MEMBERSHIP_ID: c
      MEMBERSHIP_DATA: c
      MEMBERSHIP_TLS_CERTIFICATE: tls/c.pem
      MEMBERSHIP_TLS_KEY: tls/c.key
      MEMBERSHIP_WIRE_TLS_CERTIFICATE: tls/c.pem
      MEMBERSHIP_WIRE_TLS_KEY: tls/c.key
