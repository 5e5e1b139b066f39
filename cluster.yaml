# A cluster of three nodes on this host. Only `nodes` is required; docs/settings.md describes every key.
#
#   hearsay check cluster.yaml                          validate the file, and print all settings
#   hearsay run --config cluster.yaml                   run all nodes and brokers, with a live view
#   hearsay serve --config cluster.yaml --node ns-1     run one node
#   hearsay init host1 host2 host3                      write such a file for your own hosts

cluster:
  name: hearsay

# Brokers register with all nodes: namesrvAddr=127.0.0.1:9876;127.0.0.1:9886;127.0.0.1:9896
nodes:
  - name: ns-1
    listen: 127.0.0.1:9876 # brokers and clients; gossip uses the next port
    http: 127.0.0.1:9878 # console, health checks and metrics
    dataDirectory: data/ns-1
  - name: ns-2
    listen: 127.0.0.1:9886
    http: 127.0.0.1:9888
    dataDirectory: data/ns-2
  - name: ns-3
    listen: 127.0.0.1:9896
    http: 127.0.0.1:9898
    dataDirectory: data/ns-3

gossip:
  mode: protect # off, observe, protect or replicate
  # Nodes on different hosts need a shared key: openssl rand -hex 32 >gossip.key
  # To change the key of a running cluster, follow "Rotate the gossip key" in docs/operations.md.
  # preSharedKeys: [gossip.key]

# Fast failover; docs/gossip-modes.md has its price.
# probes: {drainAfter: 5s}

# How often brokers register. Nodes derive their gossip and failure detection timeouts from it.
# timings: {heartbeat: 30s}

# Stand-in brokers for `hearsay run`. Leave this out where real RocketMQ brokers register.
brokers:
  - group: broker-a
    replicas:
      - {id: 0, listen: "127.0.0.1:10911"}
      - {id: 1, listen: "127.0.0.1:10921"}
    topics: [{name: orders}]
  - group: broker-b
    replicas:
      - {id: 0, listen: "127.0.0.1:10931"}
      - {id: 1, listen: "127.0.0.1:10941"}
    topics: [{name: orders}]
