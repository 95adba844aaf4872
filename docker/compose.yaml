# Three nodes on one machine, with encryption and one volume each. Run from the project root:
#   docker compose -f docker/compose.yaml up --wait
#   docker compose -f docker/compose.yaml exec n1 gramme put cart/alice apples
# See docs/how-to/run-in-containers.md
name: gramme

x-node: &node
  image: ${GRAMME_IMAGE:-gramme}
  depends_on:
    keys:
      condition: service_completed_successfully
  restart: unless-stopped
  # On SIGTERM, a node completes in-flight work and flushes its data.
  stop_grace_period: 1m

x-settings: &settings
  GRAMME_CLUSTER_NAME: compose
  GRAMME_CLUSTER_SEEDS: n1:7072,n2:7072,n3:7072
  GRAMME_CLUSTER_SECRET_FILE: /keys/secret
  GRAMME_AUTH_TOKENS_FILE: /keys/tokens.yaml
  GRAMME_LISTEN_PEER: 0.0.0.0:7072
  GRAMME_TRACES_EXPORTER: ${GRAMME_TRACES_EXPORTER:-none}
  GRAMME_TRACES_ENDPOINT: ${GRAMME_TRACES_ENDPOINT:-http://zipkin:9411}
  # The CLI in these containers reads its endpoints, CA certificate and access token from this directory.
  GRAMME_DIR: /keys

services:
  # Creates the cluster secret, certificates and access tokens on the first run, then exits.
  keys:
    image: ${GRAMME_IMAGE:-gramme}
    # Only this service builds the image: Docker builds services concurrently, and a second build would conflict on the
    # image name.
    build:
      context: ..
      dockerfile: docker/Dockerfile
    user: root
    environment:
      GRAMME_DIR: /keys
    volumes:
      - keys:/keys
    working_dir: /keys
    entrypoint: ["/bin/sh", "-euc"]
    command:
      - |
        if [ -f complete ]; then exit; fi
        umask 077
        word() { head -c 32 /dev/urandom | od -An -v -tx1 | tr -d ' \n' >$$1; }
        hash() { sha256sum <$$1 | cut -c1-64; }
        word secret; word admin.token; word metrics.token
        echo "- {name: admin, hash: 'sha256:$$(hash admin.token)', allow: [read, write, admin]}
        - {name: prometheus, hash: 'sha256:$$(hash metrics.token)', allow: [read], buckets: [none]}" >tokens.yaml
        gramme cert authority --dir . --force
        for node in n1 n2 n3; do gramme cert node $$node localhost 127.0.0.1 --days 3650 --dir . --force; done
        gramme profile set compose endpoints=https://localhost:7070,https://n1:7070,https://n2:7070,https://n3:7070 ca=ca.crt token-file=admin.token
        gramme profile use compose
        chown -R gramme:gramme .
        chown root ca.key
        chmod a+r ca.crt metrics.token
        touch complete

  n1:
    <<: *node
    environment:
      <<: *settings
      GRAMME_NODE_NAME: n1
      GRAMME_NODE_ZONE: a
      GRAMME_LISTEN_ADVERTISE: n1
      GRAMME_TLS_CERT: /keys/n1.crt
      GRAMME_TLS_KEY: /keys/n1.key
    ports: ["127.0.0.1:${GRAMME_PORT:-7070}:7070"]
    volumes: ["keys:/keys:ro", "n1:/var/lib/gramme"]

  n2:
    <<: *node
    environment:
      <<: *settings
      GRAMME_NODE_NAME: n2
      GRAMME_NODE_ZONE: b
      GRAMME_LISTEN_ADVERTISE: n2
      GRAMME_TLS_CERT: /keys/n2.crt
      GRAMME_TLS_KEY: /keys/n2.key
    volumes: ["keys:/keys:ro", "n2:/var/lib/gramme"]

  n3:
    <<: *node
    environment:
      <<: *settings
      GRAMME_NODE_NAME: n3
      GRAMME_NODE_ZONE: c
      GRAMME_LISTEN_ADVERTISE: n3
      GRAMME_TLS_CERT: /keys/n3.crt
      GRAMME_TLS_KEY: /keys/n3.key
    volumes: ["keys:/keys:ro", "n3:/var/lib/gramme"]

  # docker compose -f docker/compose.yaml --profile backup up --wait
  backup:
    <<: *node
    profiles: [backup]
    environment:
      GRAMME_DIR: /keys
      GRAMME_ENDPOINTS: https://n1:7070,https://n2:7070,https://n3:7070
      BACKUP_ARGUMENTS: ${BACKUP_ARGUMENTS:-/var/backups/gramme --keep 14d}
      AWS_ACCESS_KEY_ID: ${AWS_ACCESS_KEY_ID:-}
      AWS_SECRET_ACCESS_KEY: ${AWS_SECRET_ACCESS_KEY:-}
    volumes: ["keys:/keys:ro", "backup-key:/home/gramme", "backup:/var/backups/gramme"]
    working_dir: /home/gramme
    # The image's check is for a node. The nodes raise an alert if backups stall.
    healthcheck: {disable: true}
    entrypoint: ["/bin/sh", "-eufc"]
    command:
      - |
        [ -f backup.key ] || gramme backup create-key backup.key
        exec gramme backup run --key-file backup.key $$BACKUP_ARGUMENTS

  # docker compose -f docker/compose.yaml --profile monitoring up --wait, then http://127.0.0.1:3000
  prometheus:
    image: prom/prometheus:v3.5.0
    profiles: [monitoring]
    depends_on:
      keys:
        condition: service_completed_successfully
    command: --config.file=/etc/prometheus/prometheus.yaml --storage.tsdb.path=/prometheus
    ports: ["127.0.0.1:9090:9090"]
    volumes:
      - ./monitoring/prometheus.yaml:/etc/prometheus/prometheus.yaml:ro
      - ./helm/gramme/alerts.yaml:/etc/prometheus/alerts.yaml:ro
      - keys:/keys:ro
      - prometheus:/prometheus

  # Receives traces if GRAMME_TRACES_EXPORTER=zipkin is set in the environment.
  zipkin:
    image: openzipkin/zipkin-slim:3
    profiles: [monitoring]
    ports: ["127.0.0.1:9411:9411"]

  grafana:
    image: grafana/grafana:12.1.0
    profiles: [monitoring]
    environment:
      GF_AUTH_ANONYMOUS_ENABLED: "true"
      GF_DASHBOARDS_DEFAULT_HOME_DASHBOARD_PATH: /etc/grafana/dashboards/gramme.json
    ports: ["127.0.0.1:3000:3000"]
    volumes:
      - ./monitoring/grafana.yaml:/etc/grafana/provisioning/datasources/gramme.yaml:ro
      - ./monitoring/dashboards.yaml:/etc/grafana/provisioning/dashboards/gramme.yaml:ro
      - ./monitoring/dashboard.json:/etc/grafana/dashboards/gramme.json:ro

volumes:
  keys:
  backup:
  backup-key:
  prometheus:
  n1:
  n2:
  n3:
