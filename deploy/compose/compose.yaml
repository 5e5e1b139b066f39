# Three Hearsay nodes, a RocketMQ broker with the topic Orders, and RocketMQ's dashboard. From the repository's root:
#
#   make package && docker build -t hearsay -f deploy/container/Containerfile .build/package
#   echo "HEARSAY_GOSSIP_KEY=$(openssl rand -hex 32)" >deploy/compose/.env
#   docker compose -f deploy/compose/compose.yaml up
#
# Hearsay's page is at http://127.0.0.1:9878/ and the dashboard at http://localhost:8082/. Clients inside the compose network use
# ns-1:9876;ns-2:9876;ns-3:9876. Clients on this host use 127.0.0.1:9876;127.0.0.1:9886;127.0.0.1:9896, which is an address view.
# It refuses the requests of admin tools, so run those inside: docker compose exec ns-1 hearsay status
name: hearsay

x-nodes: &nodes "ns-1:9876;ns-2:9876;ns-3:9876"

x-node: &node
  image: ${HEARSAY_IMAGE:-hearsay}
  command: nameserver
  restart: unless-stopped
  read_only: true
  # An image in OCI format has no health check, and depends_on needs one.
  healthcheck:
    test: [CMD, hearsay, health]
    interval: 10s
    timeout: 5s
  environment:
    HEARSAY_PEERS: *nodes
    HEARSAY_GOSSIP_KEY: ${HEARSAY_GOSSIP_KEY:?set it to the output of openssl rand -hex 32}
    HEARSAY_NODES_HTTP: 0.0.0.0:9878
    HEARSAY_VIEWS: '[{name: host, port: 19876, clientsOnly: true, default: "127.0.0.1:{port}"}]'

x-healthy: &healthy
  ns-1: {condition: service_healthy}
  ns-2: {condition: service_healthy}
  ns-3: {condition: service_healthy}

services:
  ns-1:
    <<: *node
    hostname: ns-1
    ports: ["127.0.0.1:9876:19876", "127.0.0.1:9878:9878"]
    volumes: ["ns-1:/var/lib/hearsay"]
  ns-2:
    <<: *node
    hostname: ns-2
    ports: ["127.0.0.1:9886:19876"]
    volumes: ["ns-2:/var/lib/hearsay"]
  ns-3:
    <<: *node
    hostname: ns-3
    ports: ["127.0.0.1:9896:19876"]
    volumes: ["ns-3:/var/lib/hearsay"]

  # A new volume belongs to root, and the broker runs as the user rocketmq.
  broker-volume:
    image: &rocketmq apache/rocketmq:5.3.3
    user: root
    command: chown rocketmq:rocketmq /home/rocketmq/store
    volumes: &store ["broker:/home/rocketmq/store"]

  broker:
    image: *rocketmq
    command: sh mqbroker
    # The default brokerName is the host name, which would otherwise change with each new container.
    hostname: broker-a
    restart: unless-stopped
    environment:
      NAMESRV_ADDR: *nodes
      HEAP_OPTS: -Xms512m -Xmx512m -Xmn128m
    # The second port is that of the VIP channel.
    ports: ["127.0.0.1:10911:10911", "127.0.0.1:10909:10909"]
    volumes: *store
    depends_on:
      <<: *healthy
      broker-volume: {condition: service_completed_successfully}

  # Exits when clients can use the topic. Give your services `depends_on: {topics: {condition: service_completed_successfully}}`.
  topics:
    image: ${HEARSAY_IMAGE:-hearsay}
    command: admin topic create Orders --wait 5m
    init: true
    read_only: true
    healthcheck: {disable: true}
    environment:
      NAMESRV_ADDR: *nodes
    depends_on: [broker]

  dashboard:
    image: apacherocketmq/rocketmq-dashboard:2.1.0
    restart: unless-stopped
    environment:
      JAVA_OPTS: -Drocketmq.namesrv.addr=ns-1:9876;ns-2:9876;ns-3:9876 -Dserver.port=8082
    ports: ["127.0.0.1:8082:8082"]
    depends_on:
      <<: *healthy
      # `docker compose up --wait` can take the exit of a job for a failure, unless a service depends on it in this way.
      topics: {condition: service_completed_successfully}

volumes:
  broker:
  ns-1:
  ns-2:
  ns-3:
