# promtool test rules hearsay.rules.test.yml
# Each check lists all alerts that fire at that time, so a second alert for the same cause fails it.
rule_files: [hearsay.rules.yml]
evaluation_interval: 10s
tests:
  - name: 60 brokers are cut off from one node, which removes them later
    interval: 10s
    input_series:
      - series: hearsay_divergences{job="hearsay",instance="ns-2:9878",kind="lateHere",peer="ns-1"}
        values: 0 0 0 20 40 60x6 40 20 0x70
      - series: hearsay_divergences{job="hearsay",instance="ns-2:9878",kind="missingHere",peer="ns-1"}
        values: 0x11 20 40 60x46 0x30
      - series: hearsay_divergences{job="hearsay",instance="ns-2:9878",kind="lateHere",peer="ns-3"}
        values: 0 0 0 20 40 60x6 40 20 0x70
      - series: hearsay_divergences{job="hearsay",instance="ns-2:9878",kind="missingHere",peer="ns-3"}
        values: 0x11 20 40 60x46 0x30
      - series: hearsay_divergences{job="hearsay",instance="ns-1:9878",kind="missingThere",peer="ns-2"}
        values: 0x11 20 40 60x46 0x30
      - series: hearsay_evictions_total{job="hearsay",instance="ns-2:9878",cause="expired"}
        values: 0x11 20 40 60x76
      - series: rocketmq_namesrv_active_brokers{job="hearsay",instance="ns-1:9878"}
        values: 70x90
      - series: rocketmq_namesrv_active_brokers{job="hearsay",instance="ns-2:9878"}
        values: 70x11 50 30 10x46 70x30
      - series: hearsay_masterless_groups{job="hearsay",instance="ns-2:9878"}
        values: 0x13 2x46 0x30
      - series: hearsay_lost_brokers{job="hearsay",instance="ns-2:9878"}
        values: 0x11 20 40 60x46 0x30
      - series: hearsay_aside_brokers{job="hearsay",instance="ns-2:9878"}
        values: 0x90
      - series: hearsay_broker_problem{job="hearsay",instance="ns-2:9878",problem="cut",broker="broker-a",id="0"}
        values: _ _ _ 1x57 stale
      - series: hearsay_broker_problem{job="hearsay",instance="ns-2:9878",problem="cut",broker="broker-b",id="1"}
        values: _ _ _ 1x57 stale
      - series: hearsay_broker_problem{job="hearsay",instance="ns-2:9878",problem="masterless",broker="broker-a",id="0"}
        values: _x14 1x46 stale
    promql_expr_test:
      - expr: count without (alertstate, job) (ALERTS{alertstate="firing"})
        eval_time: 20s
        exp_samples: []
      - expr: count without (alertstate, job) (ALERTS{alertstate="firing"})
        eval_time: 30s
        exp_samples:
          - {labels: '{alertname="HearsayLinkCut", severity="warning", instance="ns-2:9878"}', value: 1}
      - expr: count without (alertstate, job) (ALERTS{alertstate="firing"})
        eval_time: 130s
        exp_samples:
          - {labels: '{alertname="HearsayLinkCut", severity="warning", instance="ns-2:9878"}', value: 1}
      - expr: count without (alertstate, job) (ALERTS{alertstate="firing"})
        eval_time: 300s
        exp_samples:
          - {labels: '{alertname="HearsayLinkCut", severity="warning", instance="ns-2:9878"}', value: 1}
      - expr: count without (alertstate, job) (ALERTS{alertstate="firing"})
        eval_time: 590s
        exp_samples:
          - {labels: '{alertname="HearsayLinkCut", severity="warning", instance="ns-2:9878"}', value: 1}
      - expr: count without (alertstate, job) (ALERTS{alertstate="firing"})
        eval_time: 620s
        exp_samples: []
      - expr: count without (alertstate, job) (ALERTS{alertstate="firing"})
        eval_time: 800s
        exp_samples: []
    alert_rule_test:
      - eval_time: 60s
        alertname: HearsayLinkCut
        exp_alerts:
          - exp_labels: {job: hearsay, instance: "ns-2:9878", severity: warning}
            exp_annotations:
              runbook_url: file:///usr/share/doc/hearsay/docs/alerts.md#hearsaylinkcut
              summary: >-
                ns-2:9878 receives no heartbeats from 60 broker(s)
              description: >-
                Other nodes receive these heartbeats, so check that the brokers' namesrvAddr lists this node, then the network
                from the brokers to it, then its log. In gossip modes off and
                observe, the node removes the brokers from its routes after their timeout. hearsay diff lists all of them.
              brokers: >-
                broker-a:0, broker-b:1
  - name: a node keeps 60 brokers that are cut off
    interval: 10s
    input_series:
      - series: hearsay_divergences{job="hearsay",instance="ns-2:9878",kind="lateHere",peer="ns-1"}
        values: 60x60
      - series: hearsay_protected_brokers{job="hearsay",instance="ns-2:9878"}
        values: 60x60
    promql_expr_test:
      - expr: count without (alertstate, job) (ALERTS{alertstate="firing"})
        eval_time: 500s
        exp_samples:
          - {labels: '{alertname="HearsayLinkCut", severity="warning", instance="ns-2:9878"}', value: 1}
  - name: a master crashes and returns, then crashes and stays away
    interval: 10s
    input_series:
      - series: hearsay_masterless_groups{job="hearsay",instance="ns-1:9878"}
        values: 0 1 1 1 0 1x60
      - series: hearsay_lost_brokers{job="hearsay",instance="ns-1:9878"}
        values: 0 1 1 1 0 1x60
      - series: hearsay_aside_brokers{job="hearsay",instance="ns-1:9878"}
        values: 0x90
      - series: hearsay_broker_problem{job="hearsay",instance="ns-1:9878",problem="masterless",broker="broker-a",id="0"}
        values: _ 1 1 1 stale 1x60
      - series: hearsay_broker_problem{job="hearsay",instance="ns-1:9878",problem="lost",broker="broker-a",id="0"}
        values: _ 1 1 1 stale 1x60
      - series: hearsay_masterless_groups{job="hearsay",instance="ns-2:9878"}
        values: 0 1 1 1 0 1x60
      - series: hearsay_lost_brokers{job="hearsay",instance="ns-2:9878"}
        values: 0 1 1 1 0 1x60
      - series: hearsay_aside_brokers{job="hearsay",instance="ns-2:9878"}
        values: 0x90
      - series: hearsay_broker_problem{job="hearsay",instance="ns-2:9878",problem="masterless",broker="broker-a",id="0"}
        values: _ 1 1 1 stale 1x60
      - series: hearsay_broker_problem{job="hearsay",instance="ns-2:9878",problem="lost",broker="broker-a",id="0"}
        values: _ 1 1 1 stale 1x60
      - series: hearsay_masterless_groups{job="hearsay",instance="ns-3:9878"}
        values: 0 1 1 1 0 1x60
      - series: hearsay_lost_brokers{job="hearsay",instance="ns-3:9878"}
        values: 0 1 1 1 0 1x60
      - series: hearsay_aside_brokers{job="hearsay",instance="ns-3:9878"}
        values: 0x90
      - series: hearsay_broker_problem{job="hearsay",instance="ns-3:9878",problem="masterless",broker="broker-a",id="0"}
        values: _ 1 1 1 stale 1x60
      - series: hearsay_broker_problem{job="hearsay",instance="ns-3:9878",problem="lost",broker="broker-a",id="0"}
        values: _ 1 1 1 stale 1x60
    promql_expr_test:
      - expr: count without (alertstate, job) (ALERTS{alertstate="firing"})
        eval_time: 100s
        exp_samples: []
      - expr: count without (alertstate, job) (ALERTS{alertstate="firing"})
        eval_time: 110s
        exp_samples:
          - {labels: '{alertname="HearsayGroupWithoutMaster", severity="warning", broker="broker-a", id="0"}', value: 1}
      - expr: count without (alertstate, job) (ALERTS{alertstate="firing"})
        eval_time: 500s
        exp_samples:
          - {labels: '{alertname="HearsayGroupWithoutMaster", severity="warning", broker="broker-a", id="0"}', value: 1}
    alert_rule_test:
      - eval_time: 110s
        alertname: HearsayGroupWithoutMaster
        exp_alerts:
          - exp_labels: {job: hearsay, broker: broker-a, id: "0", severity: warning}
            exp_annotations:
              runbook_url: file:///usr/share/doc/hearsay/docs/alerts.md#hearsaygroupwithoutmaster
              summary: >-
                No master in broker group broker-a
              description: >-
                Producers cannot send to a group without a master. Run hearsay status before you promote a slave: if half of
                the nodes cannot be reached, the master may run on the other side of a partition.
  - name: a master hangs
    interval: 10s
    input_series:
      - series: hearsay_masterless_groups{job="hearsay",instance="ns-1:9878"}
        values: 0x2 1x60
      - series: hearsay_lost_brokers{job="hearsay",instance="ns-1:9878"}
        values: 0x11 1x60
      - series: hearsay_aside_brokers{job="hearsay",instance="ns-1:9878"}
        values: 0x2 1x8 0x60
      - series: hearsay_broker_problem{job="hearsay",instance="ns-1:9878",problem="excluded",broker="broker-a",id="0"}
        values: _x3 1x8 stale
      - series: hearsay_broker_problem{job="hearsay",instance="ns-1:9878",problem="lost",broker="broker-a",id="0"}
        values: _x12 1x60
      - series: hearsay_broker_problem{job="hearsay",instance="ns-1:9878",problem="masterless",broker="broker-a",id="0"}
        values: _x3 1x60
      - series: hearsay_masterless_groups{job="hearsay",instance="ns-2:9878"}
        values: 0x2 1x60
      - series: hearsay_lost_brokers{job="hearsay",instance="ns-2:9878"}
        values: 0x11 1x60
      - series: hearsay_aside_brokers{job="hearsay",instance="ns-2:9878"}
        values: 0x2 1x8 0x60
      - series: hearsay_broker_problem{job="hearsay",instance="ns-2:9878",problem="excluded",broker="broker-a",id="0"}
        values: _x3 1x8 stale
      - series: hearsay_broker_problem{job="hearsay",instance="ns-2:9878",problem="lost",broker="broker-a",id="0"}
        values: _x12 1x60
      - series: hearsay_broker_problem{job="hearsay",instance="ns-2:9878",problem="masterless",broker="broker-a",id="0"}
        values: _x3 1x60
    promql_expr_test:
      - expr: count without (alertstate, job) (ALERTS{alertstate="firing"})
        eval_time: 20s
        exp_samples: []
      - expr: count without (alertstate, job) (ALERTS{alertstate="firing"})
        eval_time: 30s
        exp_samples:
          - {labels: '{alertname="HearsayBrokersAside", severity="warning", broker="broker-a", id="0"}', value: 1}
      - expr: count without (alertstate, job) (ALERTS{alertstate="firing",alertname!="HearsayBrokersAside"})
        eval_time: 90s
        exp_samples:
          - {labels: '{alertname="HearsayGroupWithoutMaster", severity="warning", broker="broker-a", id="0"}', value: 1}
      - expr: count without (alertstate, job) (ALERTS{alertstate="firing"})
        eval_time: 400s
        exp_samples:
          - {labels: '{alertname="HearsayGroupWithoutMaster", severity="warning", broker="broker-a", id="0"}', value: 1}
  - name: a slave hangs
    interval: 10s
    input_series:
      - series: hearsay_masterless_groups{job="hearsay",instance="ns-1:9878"}
        values: 0x90
      - series: hearsay_lost_brokers{job="hearsay",instance="ns-1:9878"}
        values: 0x11 1x60
      - series: hearsay_aside_brokers{job="hearsay",instance="ns-1:9878"}
        values: 0x2 1x8 0x60
      - series: hearsay_broker_problem{job="hearsay",instance="ns-1:9878",problem="excluded",broker="broker-a",id="1"}
        values: _x3 1x8 stale
      - series: hearsay_broker_problem{job="hearsay",instance="ns-1:9878",problem="lost",broker="broker-a",id="1"}
        values: _x12 1x60
      - series: hearsay_masterless_groups{job="hearsay",instance="ns-2:9878"}
        values: 0x90
      - series: hearsay_lost_brokers{job="hearsay",instance="ns-2:9878"}
        values: 0x11 1x60
      - series: hearsay_aside_brokers{job="hearsay",instance="ns-2:9878"}
        values: 0x2 1x8 0x60
      - series: hearsay_broker_problem{job="hearsay",instance="ns-2:9878",problem="excluded",broker="broker-a",id="1"}
        values: _x3 1x8 stale
      - series: hearsay_broker_problem{job="hearsay",instance="ns-2:9878",problem="lost",broker="broker-a",id="1"}
        values: _x12 1x60
    promql_expr_test:
      - expr: count without (alertstate, job) (ALERTS{alertstate="firing"})
        eval_time: 140s
        exp_samples: []
      - expr: count without (alertstate, job) (ALERTS{alertstate="firing"})
        eval_time: 150s
        exp_samples:
          - {labels: '{alertname="HearsayBrokerLost", severity="warning", broker="broker-a", id="1"}', value: 1}
    alert_rule_test:
      - eval_time: 150s
        alertname: HearsayBrokerLost
        exp_alerts:
          - exp_labels: {job: hearsay, broker: broker-a, id: "1", severity: warning}
            exp_annotations:
              runbook_url: file:///usr/share/doc/hearsay/docs/alerts.md#hearsaybrokerlost
              summary: >-
                broker-a:1 has left, and has not returned
              description: >-
                The broker crashed, cannot be reached, or is a master that was stopped without a drain. Check its process, its log and
                the network. If it was removed on purpose, the alert ends after one hour; for a master, also with hearsay drain.
  - name: ports do not answer
    interval: 10s
    input_series:
      - series: hearsay_unprobed_brokers{job="hearsay",instance="ns-1:9878"}
        values: 1x90
      - series: hearsay_unprobed_brokers{job="hearsay",instance="ns-2:9878"}
        values: 1x90
      - series: hearsay_broker_problem{job="hearsay",instance="ns-1:9878",problem="silentPort",broker="broker-a",id="0"}
        values: 1x90
      - series: hearsay_broker_problem{job="hearsay",instance="ns-2:9878",problem="silentPort",broker="broker-a",id="0"}
        values: 1x90
      - series: hearsay_broker_problem{job="hearsay",instance="ns-1:9878",problem="silentPort",broker="broker-b",id="0"}
        values: 1x90
    promql_expr_test:
      - expr: count without (alertstate, job) (ALERTS{alertstate="firing"})
        eval_time: 700s
        exp_samples:
          - {labels: '{alertname="HearsayBrokerPortSilent", severity="warning", broker="broker-a", id="0"}', value: 1}
          - {labels: '{alertname="HearsayBrokersUnprobed", severity="info"}', value: 1}
  - name: 60 brokers crash
    interval: 10s
    input_series:
      - series: hearsay_masterless_groups{job="hearsay",instance="ns-1:9878"}
        values: 0x90
      - series: hearsay_lost_brokers{job="hearsay",instance="ns-1:9878"}
        values: 0 0 60x90
      - series: hearsay_aside_brokers{job="hearsay",instance="ns-1:9878"}
        values: 0x90
      - series: hearsay_evictions_total{job="hearsay",instance="ns-1:9878",cause="connectionClosed"}
        values: 0 0 60x90
      - series: hearsay_broker_problem{job="hearsay",instance="ns-1:9878",problem="lost",broker="broker-a",id="0"}
        values: _ _ 1x90
      - series: hearsay_broker_problem{job="hearsay",instance="ns-1:9878",problem="lost",broker="broker-b",id="0"}
        values: _ _ 1x90
      - series: hearsay_masterless_groups{job="hearsay",instance="ns-2:9878"}
        values: 0x90
      - series: hearsay_lost_brokers{job="hearsay",instance="ns-2:9878"}
        values: 0 0 60x90
      - series: hearsay_aside_brokers{job="hearsay",instance="ns-2:9878"}
        values: 0x90
      - series: hearsay_evictions_total{job="hearsay",instance="ns-2:9878",cause="connectionClosed"}
        values: 0 0 60x90
      - series: hearsay_broker_problem{job="hearsay",instance="ns-2:9878",problem="lost",broker="broker-a",id="0"}
        values: _ _ 1x90
      - series: hearsay_broker_problem{job="hearsay",instance="ns-2:9878",problem="lost",broker="broker-b",id="0"}
        values: _ _ 1x90
    promql_expr_test:
      - expr: count without (alertstate, job) (ALERTS{alertstate="firing"})
        eval_time: 30s
        exp_samples:
          - {labels: '{alertname="HearsayMassEviction", severity="warning"}', value: 1}
      - expr: count without (alertstate, job) (ALERTS{alertstate="firing"})
        eval_time: 250s
        exp_samples:
          - {labels: '{alertname="HearsayMassEviction", severity="warning"}', value: 1}
      - expr: count without (alertstate, job) (ALERTS{alertstate="firing"})
        eval_time: 500s
        exp_samples:
          - {labels: '{alertname="HearsayBrokerLost", severity="warning"}', value: 1}
  - name: two brokers use the same name and id
    interval: 10s
    input_series:
      - series: hearsay_contested_brokers{job="hearsay",instance="ns-1:9878"}
        values: 0x2 1x2 0x2
      - series: hearsay_broker_problem{job="hearsay",instance="ns-1:9878",problem="contested",broker="broker-a",id="0"}
        values: _x3 1x2 stale
      - series: hearsay_contested_brokers{job="hearsay",instance="ns-2:9878"}
        values: 0x2 1x2 0x2
      - series: hearsay_broker_problem{job="hearsay",instance="ns-2:9878",problem="contested",broker="broker-a",id="0"}
        values: _x3 1x2 stale
    promql_expr_test:
      - expr: count without (alertstate, job) (ALERTS{alertstate="firing"})
        eval_time: 20s
        exp_samples: []
      - expr: count without (alertstate, job) (ALERTS{alertstate="firing"})
        eval_time: 30s
        exp_samples:
          - {labels: '{alertname="HearsayBrokersContested", severity="critical", broker="broker-a", id="0"}', value: 1}
      - expr: count without (alertstate, job) (ALERTS{alertstate="firing"})
        eval_time: 60s
        exp_samples: []
  - name: a critical finding pages once
    interval: 10s
    input_series:
      - series: hearsay_critical_problems{job="hearsay",instance="ns-1:9878",problem="sharedAddress"}
        values: 1x5
      - series: hearsay_critical_problems{job="hearsay",instance="ns-2:9878",problem="sharedAddress"}
        values: 1x5
      - series: hearsay_critical_problems{job="hearsay",instance="ns-2:9878",problem="addressClash"}
        values: 0x5
      - series: hearsay_critical_problems{job="hearsay",instance="ns-2:9878",problem="topicOutage"}
        values: 1x5
    promql_expr_test:
      - expr: count without (alertstate, job) (ALERTS{alertstate="firing"})
        eval_time: 40s
        exp_samples:
          - {labels: '{alertname="HearsayCriticalProblem", severity="critical", problem="sharedAddress"}', value: 1}
  - name: two slaves with one id are a warning
    interval: 10s
    input_series:
      - series: hearsay_contested_brokers{job="hearsay",instance="ns-1:9878"}
        values: 1x5
      - series: hearsay_broker_problem{job="hearsay",instance="ns-1:9878",problem="contested",broker="broker-a",id="1"}
        values: 1x5
      - series: hearsay_critical_problems{job="hearsay",instance="ns-1:9878",problem="contested"}
        values: 0x5
    promql_expr_test:
      - expr: count without (alertstate, job) (ALERTS{alertstate="firing"})
        eval_time: 30s
        exp_samples:
          - {labels: '{alertname="HearsaySlavesContested", severity="warning"}', value: 1}
  - name: a difference must last
    interval: 10s
    input_series:
      - series: hearsay_divergences{job="hearsay",instance="ns-1:9878",kind="content",peer="ns-2"}
        values: 0 1x5 0 1x30
      - series: hearsay_divergences{job="hearsay",instance="ns-2:9878",kind="content",peer="ns-1"}
        values: 0 1x5 0 1x30
    promql_expr_test:
      - expr: count without (alertstate, job) (ALERTS{alertstate="firing"})
        eval_time: 60s
        exp_samples: []
      - expr: count without (alertstate, job) (ALERTS{alertstate="firing"})
        eval_time: 190s
        exp_samples: []
      - expr: count without (alertstate, job) (ALERTS{alertstate="firing"})
        eval_time: 200s
        exp_samples:
          - {labels: '{alertname="HearsayDivergence", severity="warning", kind="content"}', value: 1}
  - name: a broker has never registered with one node
    interval: 10s
    input_series:
      - series: hearsay_divergences{job="hearsay",instance="ns-2:9878",kind="missingHere",peer="ns-1"}
        values: 1x60
      - series: hearsay_divergences{job="hearsay",instance="ns-2:9878",kind="missingHere",peer="ns-3"}
        values: 1x60
    promql_expr_test:
      - expr: count without (alertstate, job) (ALERTS{alertstate="firing"})
        eval_time: 110s
        exp_samples: []
      - expr: count without (alertstate, job) (ALERTS{alertstate="firing"})
        eval_time: 120s
        exp_samples:
          - {labels: '{alertname="HearsayDivergence", severity="warning", instance="ns-2:9878", kind="missingHere"}', value: 1}
  - name: a node is slow and goes down, brokers unregister, counts differ
    interval: 10s
    input_series:
      - series: up{job="hearsay",instance="ns-1:9878"}
        values: 1 1 0x60
      - series: up{job="hearsay",instance="ns-2:9878"}
        values: 1x62
      - series: up{job="other",instance="x:1"}
        values: 0x60
      - series: hearsay_gossip_peer_connected{job="hearsay",instance="ns-2:9878",peer="ns-1"}
        values: 1 1 0x60
      - series: hearsay_evictions_total{job="hearsay",instance="ns-3:9878",cause="unregistered"}
        values: 0 0 0 40x60
      - series: rocketmq_namesrv_active_brokers{job="hearsay",instance="ns-1:9878"}
        values: 3x60
      - series: rocketmq_namesrv_active_brokers{job="hearsay",instance="ns-2:9878"}
        values: 3 3 2x60
      - series: hearsay_loop_lag_seconds_bucket{job="hearsay",instance="ns-1:9878",le="0.05"}
        values: 0+90x80
      - series: hearsay_loop_lag_seconds_bucket{job="hearsay",instance="ns-1:9878",le="1.0"}
        values: 0+100x80
      - series: hearsay_loop_lag_seconds_bucket{job="hearsay",instance="ns-1:9878",le="+Inf"}
        values: 0+100x80
      - series: rocketmq_namesrv_route_end_to_end_latency_bucket{job="hearsay",instance="ns-1:9878",le="32768"}
        values: 0+980x80
      - series: rocketmq_namesrv_route_end_to_end_latency_bucket{job="hearsay",instance="ns-1:9878",le="131072"}
        values: 0+1000x80
      - series: rocketmq_namesrv_route_end_to_end_latency_bucket{job="hearsay",instance="ns-1:9878",le="+Inf"}
        values: 0+1000x80
      - series: rocketmq_namesrv_route_end_to_end_latency_bucket{job="hearsay",instance="ns-2:9878",le="32768"}
        values: 0+995x80
      - series: rocketmq_namesrv_route_end_to_end_latency_bucket{job="hearsay",instance="ns-2:9878",le="+Inf"}
        values: 0+1000x80
    promql_expr_test:
      - expr: count without (alertstate, job) (ALERTS{alertstate="firing"})
        eval_time: 80s
        exp_samples:
          - {labels: '{alertname="HearsayNodeDown", severity="warning", instance="ns-1:9878"}', value: 1}
      - expr: count without (alertstate, job) (ALERTS{alertstate="firing"})
        eval_time: 400s
        exp_samples:
          - {labels: '{alertname="HearsayBrokerCountsDiffer", severity="warning"}', value: 1}
          - {labels: '{alertname="HearsayLookupsSlow", severity="warning", instance="ns-1:9878"}', value: 1}
          - {labels: '{alertname="HearsayLoopLag", severity="warning", instance="ns-1:9878"}', value: 1}
          - {labels: '{alertname="HearsayNodeDown", severity="warning", instance="ns-1:9878"}', value: 1}
  - name: two running nodes have no gossip connection
    interval: 10s
    input_series:
      - series: up{job="hearsay",instance="ns-1:9878"}
        values: 1x20
      - series: hearsay_gossip_peer_connected{job="hearsay",instance="ns-1:9878",peer="ns-2"}
        values: 0x20
    promql_expr_test:
      - expr: count without (alertstate, job) (ALERTS{alertstate="firing"})
        eval_time: 110s
        exp_samples: []
      - expr: count without (alertstate, job) (ALERTS{alertstate="firing"})
        eval_time: 120s
        exp_samples:
          - {labels: '{alertname="HearsayPeerUnreachable", severity="warning", instance="ns-1:9878", peer="ns-2"}', value: 1}
  - name: a disk is full for a while
    interval: 10s
    input_series:
      - series: hearsay_storage_failing{job="hearsay",instance="ns-1:9878"}
        values: 0 1 0 1 1 1 1 1 0
    promql_expr_test:
      - expr: count without (alertstate, job) (ALERTS{alertstate="firing"})
        eval_time: 50s
        exp_samples: []
      - expr: count without (alertstate, job) (ALERTS{alertstate="firing"})
        eval_time: 60s
        exp_samples:
          - {labels: '{alertname="HearsayStorageFailing", severity="warning", instance="ns-1:9878"}', value: 1}
      - expr: count without (alertstate, job) (ALERTS{alertstate="firing"})
        eval_time: 80s
        exp_samples: []
  - name: many brokers stop answering at the same time
    interval: 10s
    input_series:
      - series: hearsay_spared_brokers{job="hearsay",instance="ns-1:9878"}
        values: 0x4 7 0
      - series: hearsay_spared_brokers{job="hearsay",instance="ns-2:9878"}
        values: 0x4 7 0
      - series: hearsay_spared_brokers{job="hearsay",instance="ns-3:9878"}
        values: 0x4 7 0
    promql_expr_test:
      - expr: count without (alertstate, job) (ALERTS{alertstate="firing"})
        eval_time: 30s
        exp_samples: []
      - expr: count without (alertstate, job) (ALERTS{alertstate="firing"})
        eval_time: 50s
        exp_samples:
          - {labels: '{alertname="HearsayMassSilence", severity="warning"}', value: 1}
      - expr: count without (alertstate, job) (ALERTS{alertstate="firing"})
        eval_time: 60s
        exp_samples: []
  - name: memory approaches the limit of 2 GiB
    interval: 10s
    input_series:
      - series: process_resident_memory_bytes{job="hearsay",instance="ns-1:9878"}
        values: 1800000000x70
      - series: process_resident_memory_bytes{job="hearsay",instance="ns-2:9878"}
        values: 1700000000x70
    promql_expr_test:
      - expr: count without (alertstate, job) (ALERTS{alertstate="firing"})
        eval_time: 590s
        exp_samples: []
      - expr: count without (alertstate, job) (ALERTS{alertstate="firing"})
        eval_time: 600s
        exp_samples:
          - {labels: '{alertname="HearsayMemory", severity="warning", instance="ns-1:9878"}', value: 1}
  - name: a node is isolated, and removes all its brokers
    interval: 10s
    input_series:
      - series: hearsay_gossip_peer_connected{job="hearsay",instance="ns-1:9878",peer="ns-2"}
        values: 1x61
      - series: hearsay_gossip_peer_connected{job="hearsay",instance="ns-1:9878",peer="ns-3"}
        values: 1 0x60
      - series: hearsay_gossip_peer_connected{job="hearsay",instance="ns-2:9878",peer="ns-1"}
        values: 1x61
      - series: hearsay_gossip_peer_connected{job="hearsay",instance="ns-2:9878",peer="ns-3"}
        values: 1 0x60
      - series: hearsay_gossip_peer_connected{job="hearsay",instance="ns-3:9878",peer="ns-1"}
        values: 1 0x60
      - series: hearsay_gossip_peer_connected{job="hearsay",instance="ns-3:9878",peer="ns-2"}
        values: 1 0x60
      - series: hearsay_gossip_state{job="hearsay",instance="ns-3:9878",state="isolated"}
        values: 0x4 1x56
      - series: hearsay_ready{job="hearsay",instance="ns-3:9878"}
        values: 1x4 0x56
      - series: hearsay_spared_brokers{job="hearsay",instance="ns-3:9878"}
        values: 0x2 60x9 0x48
      - series: hearsay_evictions_total{job="hearsay",instance="ns-3:9878",cause="expired"}
        values: 0x12 60x48
      - series: hearsay_lost_brokers{job="hearsay",instance="ns-3:9878"}
        values: 0x12 60x48
      - series: hearsay_aside_brokers{job="hearsay",instance="ns-3:9878"}
        values: 0x61
      - series: hearsay_masterless_groups{job="hearsay",instance="ns-3:9878"}
        values: 0x61
      - series: rocketmq_namesrv_active_brokers{job="hearsay",instance="ns-3:9878"}
        values: 60x12 0x48
      - series: rocketmq_namesrv_active_brokers{job="hearsay",instance="ns-1:9878"}
        values: 60x61
    promql_expr_test:
      - expr: count without (alertstate, job, state) (ALERTS{alertstate="firing"})
        eval_time: 40s
        exp_samples: []
      - expr: count without (alertstate, job, state) (ALERTS{alertstate="firing"})
        eval_time: 90s
        exp_samples:
          - {labels: '{alertname="HearsayIsolated", severity="warning", instance="ns-3:9878"}', value: 1}
      - expr: count without (alertstate, job, state) (ALERTS{alertstate="firing"})
        eval_time: 200s
        exp_samples:
          - {labels: '{alertname="HearsayIsolated", severity="warning", instance="ns-3:9878"}', value: 1}
      - expr: count without (alertstate, job, state) (ALERTS{alertstate="firing"})
        eval_time: 590s
        exp_samples:
          - {labels: '{alertname="HearsayIsolated", severity="warning", instance="ns-3:9878"}', value: 1}
  - name: a node loses only its gossip connections
    interval: 10s
    input_series:
      - series: hearsay_gossip_peer_connected{job="hearsay",instance="ns-1:9878",peer="ns-2"}
        values: 1x61
      - series: hearsay_gossip_peer_connected{job="hearsay",instance="ns-1:9878",peer="ns-3"}
        values: 1 0x60
      - series: hearsay_gossip_peer_connected{job="hearsay",instance="ns-2:9878",peer="ns-1"}
        values: 1x61
      - series: hearsay_gossip_peer_connected{job="hearsay",instance="ns-2:9878",peer="ns-3"}
        values: 1 0x60
      - series: hearsay_gossip_peer_connected{job="hearsay",instance="ns-3:9878",peer="ns-1"}
        values: 1 0x60
      - series: hearsay_gossip_peer_connected{job="hearsay",instance="ns-3:9878",peer="ns-2"}
        values: 1 0x60
    promql_expr_test:
      - expr: count without (alertstate, job, state) (ALERTS{alertstate="firing"})
        eval_time: 40s
        exp_samples: []
      - expr: count without (alertstate, job, state) (ALERTS{alertstate="firing"})
        eval_time: 200s
        exp_samples:
          - {labels: '{alertname="HearsayPeerUnreachable", severity="warning", instance="ns-3:9878"}', value: 1}
  - name: all pods of one of two clusters vanish, and return at other addresses
    interval: 1m
    input_series:
      - series: up{job="hearsay",namespace="mq",instance="a"}
        values: 1x5 stale
      - series: up{job="hearsay",namespace="mq",instance="b"}
        values: _x15 1x5
      - series: up{job="hearsay",namespace="staging",instance="c"}
        values: 1x20
    promql_expr_test:
      - expr: count without (alertstate, job) (ALERTS{alertstate="firing"})
        eval_time: 6m
        exp_samples: []
      - expr: count without (alertstate, job) (ALERTS{alertstate="firing"})
        eval_time: 7m
        exp_samples:
          - {labels: '{alertname="HearsayAllNodesMissing", severity="critical", namespace="mq"}', value: 1}
      - expr: count without (alertstate, job) (ALERTS{alertstate="firing"})
        eval_time: 14m
        exp_samples:
          - {labels: '{alertname="HearsayAllNodesMissing", severity="critical", namespace="mq"}', value: 1}
      - expr: count without (alertstate, job) (ALERTS{alertstate="firing"})
        eval_time: 15m
        exp_samples: []
  - name: one pod vanishes, without gossip
    interval: 1m
    input_series:
      - series: up{job="hearsay",namespace="mq",instance="a"}
        values: 1x15
      - series: up{job="hearsay",namespace="mq",instance="b"}
        values: 1x15
      - series: up{job="hearsay",namespace="mq",instance="c"}
        values: 1x5 stale
    promql_expr_test:
      - expr: count without (alertstate, job) (ALERTS{alertstate="firing"})
        eval_time: 10m
        exp_samples: []
      - expr: count without (alertstate, job) (ALERTS{alertstate="firing"})
        eval_time: 11m
        exp_samples:
          - {labels: '{alertname="HearsayNodesMissing", severity="warning", namespace="mq"}', value: 1}
  - name: one pod vanishes, and its peers still list it
    interval: 1m
    input_series:
      - series: up{job="hearsay",namespace="mq",instance="a"}
        values: 1x15
      - series: up{job="hearsay",namespace="mq",instance="b"}
        values: 1x15
      - series: up{job="hearsay",namespace="mq",instance="c"}
        values: 1x5 stale
      - series: hearsay_gossip_peer_connected{job="hearsay",namespace="mq",instance="a",peer="b"}
        values: 1x15
      - series: hearsay_gossip_peer_connected{job="hearsay",namespace="mq",instance="a",peer="c"}
        values: 1x5 0x10
    promql_expr_test:
      - expr: count without (alertstate, job) (ALERTS{alertstate="firing"})
        eval_time: 10m
        exp_samples: []
      - expr: count without (alertstate, job) (ALERTS{alertstate="firing"})
        eval_time: 11m
        exp_samples:
          - {labels: '{alertname="HearsayNodesMissing", severity="warning", namespace="mq"}', value: 1}
  - name: a cluster is scaled down
    interval: 1m
    input_series:
      - series: up{job="hearsay",namespace="mq",instance="a"}
        values: 1x15
      - series: up{job="hearsay",namespace="mq",instance="b"}
        values: 1x15
      - series: up{job="hearsay",namespace="mq",instance="c"}
        values: 1x5 stale
      - series: hearsay_gossip_peer_connected{job="hearsay",namespace="mq",instance="a",peer="b"}
        values: 1x15
      - series: hearsay_gossip_peer_connected{job="hearsay",namespace="mq",instance="a",peer="c"}
        values: 1x5 0 0 0 stale
    promql_expr_test:
      - expr: count without (alertstate, job) (ALERTS{alertstate="firing"})
        eval_time: 8m
        exp_samples: []
      - expr: count without (alertstate, job) (ALERTS{alertstate="firing"})
        eval_time: 12m
        exp_samples: []
  - name: a replaced pod has two addresses for a moment
    interval: 1m
    input_series:
      - series: up{job="hearsay",namespace="mq",instance="a"}
        values: 1x15
      - series: up{job="hearsay",namespace="mq",instance="b"}
        values: 1x15
      - series: up{job="hearsay",namespace="mq",instance="c"}
        values: 1x5 stale
      - series: up{job="hearsay",namespace="mq",instance="d"}
        values: _x5 1x10
    promql_expr_test:
      - expr: count without (alertstate, job) (ALERTS{alertstate="firing"})
        eval_time: 12m
        exp_samples: []
  - name: the nodes have another job name
    interval: 1m
    input_series:
      - series: up{job="kubernetes-pods",instance="a"}
        values: 1x15
    promql_expr_test:
      - expr: count without (alertstate, job) (ALERTS{alertstate="firing"})
        eval_time: 14m
        exp_samples: []
      - expr: count without (alertstate, job) (ALERTS{alertstate="firing"})
        eval_time: 15m
        exp_samples:
          - {labels: '{alertname="HearsayNotScraped", severity="warning"}', value: 1}
  - name: clusters that differ in the label namespace neither raise nor suppress the alerts of each other
    interval: 1m
    input_series:
      - series: rocketmq_namesrv_active_brokers{job="hearsay",namespace="production",instance="a"}
        values: 6x6
      - series: hearsay_lost_brokers{job="hearsay",namespace="production",instance="a"}
        values: 1x6
      - series: hearsay_aside_brokers{job="hearsay",namespace="production",instance="a"}
        values: 0x6
      - series: hearsay_broker_problem{job="hearsay",namespace="production",instance="a",problem="lost",broker="b",id="1"}
        values: 1x6
      - series: rocketmq_namesrv_active_brokers{job="hearsay",namespace="staging",instance="a"}
        values: 2x6
      - series: hearsay_evictions_total{job="hearsay",namespace="staging",instance="a",cause="expired"}
        values: 0+10x6
    promql_expr_test:
      - expr: count without (alertstate, job) (ALERTS{alertstate="firing"})
        eval_time: 6m
        exp_samples:
          - {labels: '{alertname="HearsayBrokerLost", severity="warning", namespace="production", broker="b", id="1"}', value: 1}
          - {labels: '{alertname="HearsayMassEviction", severity="warning", namespace="staging"}', value: 1}
  - name: clusters that differ in the label service neither raise nor suppress the alerts of each other
    interval: 1m
    input_series:
      - series: rocketmq_namesrv_active_brokers{job="hearsay",service="production",instance="a"}
        values: 6x6
      - series: hearsay_lost_brokers{job="hearsay",service="production",instance="a"}
        values: 1x6
      - series: hearsay_aside_brokers{job="hearsay",service="production",instance="a"}
        values: 0x6
      - series: hearsay_broker_problem{job="hearsay",service="production",instance="a",problem="lost",broker="b",id="1"}
        values: 1x6
      - series: rocketmq_namesrv_active_brokers{job="hearsay",service="staging",instance="a"}
        values: 2x6
      - series: hearsay_evictions_total{job="hearsay",service="staging",instance="a",cause="expired"}
        values: 0+10x6
    promql_expr_test:
      - expr: count without (alertstate, job) (ALERTS{alertstate="firing"})
        eval_time: 6m
        exp_samples:
          - {labels: '{alertname="HearsayBrokerLost", severity="warning", service="production", broker="b", id="1"}', value: 1}
          - {labels: '{alertname="HearsayMassEviction", severity="warning", service="staging"}', value: 1}
  - name: clusters that differ in the label cluster neither raise nor suppress the alerts of each other
    interval: 1m
    input_series:
      - series: rocketmq_namesrv_active_brokers{job="hearsay",cluster="production",instance="a"}
        values: 6x6
      - series: hearsay_lost_brokers{job="hearsay",cluster="production",instance="a"}
        values: 1x6
      - series: hearsay_aside_brokers{job="hearsay",cluster="production",instance="a"}
        values: 0x6
      - series: hearsay_broker_problem{job="hearsay",cluster="production",instance="a",problem="lost",broker="b",id="1"}
        values: 1x6
      - series: rocketmq_namesrv_active_brokers{job="hearsay",cluster="staging",instance="a"}
        values: 2x6
      - series: hearsay_evictions_total{job="hearsay",cluster="staging",instance="a",cause="expired"}
        values: 0+10x6
    promql_expr_test:
      - expr: count without (alertstate, job) (ALERTS{alertstate="firing"})
        eval_time: 6m
        exp_samples:
          - {labels: '{alertname="HearsayBrokerLost", severity="warning", cluster="production", broker="b", id="1"}', value: 1}
          - {labels: '{alertname="HearsayMassEviction", severity="warning", cluster="staging"}', value: 1}
  - name: topics in use cannot be written, and a certificate expires
    interval: 10s
    input_series:
      - series: hearsay_unwritable_topics{job="hearsay",instance="ns-1:9878"}
        values: 0 3x5 0x5
      - series: hearsay_unwritable_topics{job="hearsay",instance="ns-2:9878"}
        values: 0 1x5 0x5
      - series: hearsay_certificate_expiry_time_seconds{job="hearsay",instance="ns-1:9878",port="gossip"}
        values: 1209680x11
    promql_expr_test:
      - expr: count without (alertstate, job) (ALERTS{alertstate="firing"})
        eval_time: 30s
        exp_samples:
          - {labels: '{alertname="HearsayTopicsUnwritable", severity="critical"}', value: 1}
      - expr: count without (alertstate, job) (ALERTS{alertstate="firing"})
        eval_time: 90s
        exp_samples:
          - {labels: '{alertname="HearsayCertificateExpiring", severity="warning", instance="ns-1:9878", port="gossip"}', value: 1}
  - name: no node answers
    interval: 10s
    input_series:
      - series: up{job="hearsay",instance="ns-1:9878"}
        values: 1 0x5
      - series: up{job="hearsay",instance="ns-2:9878"}
        values: 1 1 0x4
    promql_expr_test:
      - expr: count without (alertstate, job) (ALERTS{alertstate="firing"})
        eval_time: 50s
        exp_samples:
          - {labels: '{alertname="HearsayAllNodesDown", severity="critical"}', value: 1}
  - name: the alerts of doctor, with one job for each situation
    interval: 1m
    input_series:
      # Doctor pages once, at the third failure in a row.
      - series: hearsay_doctor_consecutive_failures{job="third",instance="app:9100",topic="A",step="broker"}
        values: 1 2 0 1+1x16 0
      - series: hearsay_doctor_client_failures{job="third",instance="app:9100",topic="A",check="A"}
        values: 1 2 0 1+1x16 0
      - series: hearsay_doctor_unanswered{job="third",instance="app:9100",topic="A",check="A",step="progress"}
        values: 1x19 stale
      # Doctor loses one NameServer, and then all.
      - series: hearsay_doctor_consecutive_failures{job="servers",instance="app:9100",topic="A",step="nameServer"}
        values: 1+1x5
      - series: hearsay_doctor_client_failures{job="servers",instance="app:9100",topic="A",check="A"}
        values: 0 0 0 1 2 3
      # The target has a label "group". Two consumer groups fail, and a third has only a failed step.
      - series: hearsay_doctor_client_failures{job="label",group="prod",topic="A",exported_group="x",check="A x"}
        values: 3
      - series: hearsay_doctor_client_failures{job="label",group="prod",topic="A",exported_group="y",check="A y"}
        values: 3
      - series: hearsay_doctor_consecutive_failures{job="label",group="prod",topic="A",exported_group="z",step="members"}
        values: 3
      # A broker refuses one step for long, a proxy prevents another, and a slave is down.
      - series: hearsay_doctor_unanswered{job="unchecked",instance="app:9100",topic="A",check="A",step="progress"}
        values: 1x16
      - series: hearsay_doctor_step{job="unchecked",instance="app:9100",topic="A",step="members",result="passed"}
        values: 0x16
      - series: hearsay_doctor_consecutive_failures{job="unchecked",instance="app:9100",topic="A",step="slave"}
        values: 1+1x16
      # One of two files of doctor is not rewritten.
      - series: hearsay_doctor_last_run_timestamp_seconds{job="old",instance="app:9100",topic="A"}
        values: 0x16
      - series: hearsay_doctor_last_run_timestamp_seconds{job="old",instance="app:9100",topic="B"}
        values: 0+60x16
      # A check of doctor is removed, and later the file.
      - series: hearsay_doctor_last_run_timestamp_seconds{job="removed",instance="app:9100",topic="A"}
        values: 0 stale
      - series: hearsay_doctor_last_run_timestamp_seconds{job="removed",instance="app:9100",topic="B"}
        values: 0+60x2 stale
    promql_expr_test:
      - expr: count by (alertname) (ALERTS{alertstate="firing",job="label"})
        eval_time: 1m
        exp_samples:
          - {labels: '{alertname="HearsayDoctorFailing"}', value: 2}
          - {labels: '{alertname="HearsayDoctorDegraded"}', value: 1}
      - expr: count by (alertname, topic, step) (ALERTS{alertstate="firing",job="third"})
        eval_time: 4m
        exp_samples: []
      - expr: count by (alertname, topic, step) (ALERTS{alertstate="firing",job="third"})
        eval_time: 5m
        exp_samples:
          - {labels: '{alertname="HearsayDoctorFailing",topic="A"}', value: 1}
      - expr: count by (alertname, topic, step) (ALERTS{alertstate="firing",job="third"})
        eval_time: 19m
        exp_samples:
          - {labels: '{alertname="HearsayDoctorFailing",topic="A"}', value: 1}
      - expr: count by (alertname, topic, step) (ALERTS{alertstate="firing",job="third"})
        eval_time: 20m
        exp_samples: []
      - expr: count by (alertname, topic, step) (ALERTS{alertstate="firing",job="servers"})
        eval_time: 1m
        exp_samples: []
      - expr: count by (alertname, topic, step) (ALERTS{alertstate="firing",job="servers"})
        eval_time: 2m
        exp_samples:
          - {labels: '{alertname="HearsayDoctorDegraded",step="nameServer"}', value: 1}
      - expr: count by (alertname, topic, step) (ALERTS{alertstate="firing",job="servers"})
        eval_time: 5m
        exp_samples:
          - {labels: '{alertname="HearsayDoctorFailing",topic="A"}', value: 1}
      - expr: count by (alertname, topic, step) (ALERTS{alertstate="firing",job="unchecked"})
        eval_time: 14m
        exp_samples:
          - {labels: '{alertname="HearsayDoctorDegraded",step="slave"}', value: 1}
      - expr: count by (alertname, topic, step) (ALERTS{alertstate="firing",job="unchecked"})
        eval_time: 15m
        exp_samples:
          - {labels: '{alertname="HearsayDoctorDegraded",step="slave"}', value: 1}
          - {labels: '{alertname="HearsayDoctorNotChecked",topic="A",step="progress"}', value: 1}
      - expr: count by (alertname, topic, step) (ALERTS{alertstate="firing",job="old"})
        eval_time: 15m
        exp_samples: []
      - expr: count by (alertname, topic, step) (ALERTS{alertstate="firing",job="old"})
        eval_time: 16m
        exp_samples:
          - {labels: '{alertname="HearsayDoctorStale"}', value: 1}
      - expr: count by (alertname, topic, step) (ALERTS{alertstate="firing",job="removed"})
        eval_time: 17m
        exp_samples: []
      - expr: count by (alertname, topic, step) (ALERTS{alertstate="firing",job="removed"})
        eval_time: 18m
        exp_samples:
          - {labels: '{alertname="HearsayDoctorStale"}', value: 1}
  - name: all nodes refuse one broker
    interval: 10s
    input_series:
      - series: 'hearsay_refused_broker{job="hearsay",instance="ns-1:9878",broker="a:0",host="203.0.113.9",reason="address"}'
        values: _ 1x6 stale
      - series: 'hearsay_refused_broker{job="hearsay",instance="ns-2:9878",broker="a:0",host="203.0.113.9",reason="address"}'
        values: _ 1x6 stale
    alert_rule_test:
      - alertname: HearsayRegistrationsRefused
        eval_time: 20s
        exp_alerts:
          - exp_labels: {job: hearsay, severity: warning, kind: access, broker: "a:0", host: 203.0.113.9, reason: address}
            exp_annotations:
              runbook_url: file:///usr/share/doc/hearsay/docs/alerts.md#hearsayregistrationsrefused
              summary: The nodes refuse the registrations of a:0 from 203.0.113.9
              description: >-
                An access rule or the TLS mode keeps the broker out, so it leaves the routes. The reason is its address.
                hearsay status prints the rule, and the line of configuration that allows the broker.
      - {alertname: HearsayRegistrationsRefused, eval_time: 2m, exp_alerts: []}
  - name: two teams have an outage each
    interval: 10s
    input_series:
      - series: hearsay_unwritable_topics{job="hearsay",instance="ns-1"}
        values: 0 1x4 2x4 0x5
      - series: hearsay_unwritable_topics{job="hearsay",instance="ns-2"}
        values: 0 1x9 0x5
      - series: hearsay_finding{job="hearsay",instance="ns-1",problem="topicOutage",level="critical",subject="shop-d",topic="Search",broker="shop-d",rocketmq_cluster="Shop"}
        values: _ 1x9 stale
      - series: hearsay_finding{job="hearsay",instance="ns-2",problem="topicOutage",level="critical",subject="shop-d",topic="Search",broker="shop-d",rocketmq_cluster="Shop"}
        values: _ 1x9 stale
      - series: hearsay_finding{job="hearsay",instance="ns-1",problem="topicOutage",level="critical",subject="pay-a",topic="Bills",broker="pay-a",rocketmq_cluster="Pay"}
        values: _x6 1x4 stale
      - series: hearsay_finding{job="hearsay",instance="ns-1",problem="droppedTopics",level="warning",subject="shop-a",topic="Orders",broker="shop-a",rocketmq_cluster="Shop"}
        values: 1x15
    promql_expr_test:
      - expr: count without (alertstate, job) (ALERTS{alertstate="firing"})
        eval_time: 20s
        exp_samples: []
      - expr: count without (alertstate, job) (ALERTS{alertstate="firing"})
        eval_time: 30s
        exp_samples:
          - {labels: '{alertname="HearsayTopicsUnwritable", severity="critical", topic="Search", broker="shop-d", rocketmq_cluster="Shop"}', value: 1}
      - expr: count without (alertstate, job) (ALERTS{alertstate="firing"})
        eval_time: 80s
        exp_samples:
          - {labels: '{alertname="HearsayTopicsUnwritable", severity="critical", topic="Search", broker="shop-d", rocketmq_cluster="Shop"}', value: 1}
          - {labels: '{alertname="HearsayTopicsUnwritable", severity="critical", topic="Bills", broker="pay-a", rocketmq_cluster="Pay"}', value: 1}
      - expr: count without (alertstate, job) (ALERTS{alertstate="firing"})
        eval_time: 110s
        exp_samples: []
    external_labels: {hearsay_manual: "https://git.example.com/hearsay"}
    alert_rule_test:
      - eval_time: 30s
        alertname: HearsayTopicsUnwritable
        exp_alerts:
          - exp_labels: {job: hearsay, severity: critical, topic: Search, broker: shop-d, rocketmq_cluster: Shop}
            exp_annotations:
              runbook_url: https://git.example.com/hearsay/docs/alerts.md#hearsaytopicsunwritable
              summary: Topic Search cannot be written at broker group shop-d in RocketMQ cluster Shop
              description: >-
                At least one node has no working master for a topic in use, at its main port or in an address view. A node that is cut
                off reports the same, although the masters run. Run hearsay status, which names the cause, before you change a broker.
  - name: nodes differ in the labels of one outage, and the node with all labels stops reporting it
    interval: 10s
    input_series:
      - series: hearsay_unwritable_topics{job="hearsay",instance="ns-1"}
        values: 0 1x20
      - series: hearsay_unwritable_topics{job="hearsay",instance="ns-2"}
        values: 0 1x4 0x15
      - series: hearsay_unwritable_topics{job="hearsay",instance="ns-3"}
        values: 0 1x20
      - series: hearsay_finding{job="hearsay",instance="ns-1",problem="topicOutage",level="critical",subject="shop-d",topic="Search",broker="shop-d"}
        values: _ 1x20
      - series: hearsay_finding{job="hearsay",instance="ns-2",problem="topicOutage",level="critical",subject="shop-d",topic="Search",broker="shop-d",rocketmq_cluster="Shop"}
        values: _ 1x4 stale
      - series: hearsay_finding{job="hearsay",instance="ns-3",problem="topicOutage",level="critical",topic="Search"}
        values: _ 1x20
    promql_expr_test:
      - expr: count without (alertstate, job) (ALERTS{alertstate="firing"})
        eval_time: 30s
        exp_samples:
          - {labels: '{alertname="HearsayTopicsUnwritable", severity="critical", topic="Search", broker="shop-d", rocketmq_cluster="Shop"}', value: 1}
      - expr: count without (alertstate, job) (ALERTS{alertstate="firing"})
        eval_time: 60s
        exp_samples:
          - {labels: '{alertname="HearsayTopicsUnwritable", severity="critical", topic="Search", broker="shop-d", rocketmq_cluster="Shop"}', value: 1}
      - expr: count without (alertstate, job) (ALERTS{alertstate="firing"})
        eval_time: 200s
        exp_samples:
          - {labels: '{alertname="HearsayTopicsUnwritable", severity="critical", topic="Search", broker="shop-d", rocketmq_cluster="Shop"}', value: 1}
  - name: labels that arrive later neither delay nor repeat a page
    interval: 10s
    input_series:
      - series: hearsay_unwritable_topics{job="hearsay",instance="ns-1"}
        values: 0 1x20
      - series: hearsay_unwritable_topics{job="hearsay",instance="ns-2"}
        values: 0 0 1x19
      - series: hearsay_finding{job="hearsay",instance="ns-1",problem="topicOutage",level="critical",subject="shop-d",topic="Search",broker="shop-d"}
        values: _ 1x20
      - series: hearsay_finding{job="hearsay",instance="ns-2",problem="topicOutage",level="critical",subject="shop-e",topic="Search",broker="shop-e",rocketmq_cluster="Shop"}
        values: _ _ 1x19
    promql_expr_test:
      - expr: count without (alertstate, job) (ALERTS{alertstate="firing"})
        eval_time: 30s
        exp_samples:
          - {labels: '{alertname="HearsayTopicsUnwritable", severity="critical", topic="Search", broker="shop-d"}', value: 1}
      - expr: count without (alertstate, job) (ALERTS{alertstate="firing"})
        eval_time: 200s
        exp_samples:
          - {labels: '{alertname="HearsayTopicsUnwritable", severity="critical", topic="Search", broker="shop-d"}', value: 1}
  - name: only a restarted node is asked for the topic, and another node knows the RocketMQ cluster
    interval: 10s
    input_series:
      - series: hearsay_unwritable_topics{job="hearsay",instance="ns-1"}
        values: 0 1x9
      - series: hearsay_unwritable_topics{job="hearsay",instance="ns-2"}
        values: 0x10
      - series: hearsay_finding{job="hearsay",instance="ns-1",problem="topicOutage",level="critical",subject="shop-d",topic="Search",broker="shop-d"}
        values: _ 1x9
      - series: hearsay_broker_problem{job="hearsay",instance="ns-2",problem="lost",broker="shop-d",id="0",rocketmq_cluster="Shop"}
        values: 1x10
    promql_expr_test:
      - expr: count without (alertstate, job) (ALERTS{alertstate="firing"})
        eval_time: 30s
        exp_samples:
          - {labels: '{alertname="HearsayTopicsUnwritable", severity="critical", topic="Search", broker="shop-d", rocketmq_cluster="Shop"}', value: 1}
  - name: an outage in a view does not hide a later one at the main port
    interval: 10s
    input_series:
      - series: hearsay_unwritable_topics{job="hearsay",instance="ns-1"}
        values: 1x10
      - series: hearsay_unwritable_topics{job="hearsay",instance="ns-2"}
        values: 0 1x9
      - series: hearsay_finding{job="hearsay",instance="ns-1",problem="viewOutage",level="critical",subject="outside",topic="Search"}
        values: 1x10
      - series: hearsay_finding{job="hearsay",instance="ns-2",problem="topicOutage",level="critical",subject="shop-d",topic="Search",broker="shop-d",rocketmq_cluster="Shop"}
        values: _ 1x9
    promql_expr_test:
      - expr: count without (alertstate, job) (ALERTS{alertstate="firing"})
        eval_time: 20s
        exp_samples:
          - {labels: '{alertname="HearsayTopicsUnwritable", severity="critical", topic="Search", view="outside"}', value: 1}
      - expr: count without (alertstate, job) (ALERTS{alertstate="firing"})
        eval_time: 30s
        exp_samples:
          - {labels: '{alertname="HearsayTopicsUnwritable", severity="critical", topic="Search", view="outside"}', value: 1}
          - {labels: '{alertname="HearsayTopicsUnwritable", severity="critical", topic="Search", broker="shop-d", rocketmq_cluster="Shop"}', value: 1}
  - name: topics beyond the limit share one alert
    interval: 10s
    input_series:
      - series: hearsay_unwritable_topics{job="hearsay",instance="ns-1"}
        values: 0 5000x9
      - series: hearsay_finding{job="hearsay",instance="ns-1",problem="topicOutage",level="critical",subject="shop-d",topic="Search",broker="shop-d",rocketmq_cluster="Shop"}
        values: _ 1x9
      - series: hearsay_findings_omitted{job="hearsay",instance="ns-1",problem="topicOutage"}
        values: _ 4999x9
    promql_expr_test:
      - expr: count without (alertstate, job) (ALERTS{alertstate="firing"})
        eval_time: 20s
        exp_samples: []
      - expr: count without (alertstate, job) (ALERTS{alertstate="firing"})
        eval_time: 30s
        exp_samples:
          - {labels: '{alertname="HearsayTopicsUnwritable", severity="critical", topic="Search", broker="shop-d", rocketmq_cluster="Shop"}', value: 1}
          - {labels: '{alertname="HearsayTopicsUnwritable", severity="critical"}', value: 1}
  - name: an outage that a node counts but does not name pages too
    interval: 10s
    input_series:
      - series: hearsay_unwritable_topics{job="hearsay",instance="ns-1"}
        values: 0 1x9
      - series: hearsay_unwritable_topics{job="hearsay",instance="ns-2"}
        values: 0 1x9
      - series: hearsay_finding{job="hearsay",instance="ns-1",problem="topicOutage",level="critical",subject="shop-d",topic="Search",broker="shop-d",rocketmq_cluster="Shop"}
        values: _ 1x9
    promql_expr_test:
      - expr: count without (alertstate, job) (ALERTS{alertstate="firing"})
        eval_time: 30s
        exp_samples:
          - {labels: '{alertname="HearsayTopicsUnwritable", severity="critical", topic="Search", broker="shop-d", rocketmq_cluster="Shop"}', value: 1}
          - {labels: '{alertname="HearsayTopicsUnwritable", severity="critical"}', value: 1}
  - name: a critical problem names its subject, unless it is beyond the limit
    interval: 10s
    input_series:
      - series: hearsay_critical_problems{job="hearsay",instance="ns-1",problem="sharedAddress"}
        values: 0 1x9
      - series: hearsay_critical_problems{job="hearsay",instance="ns-2",problem="sharedAddress"}
        values: 0 0 1x8
      - series: hearsay_finding{job="hearsay",instance="ns-1",problem="sharedAddress",level="critical",subject="10.0.0.5:10911"}
        values: _ 1x9
      - series: hearsay_finding{job="hearsay",instance="ns-2",problem="sharedAddress",level="critical",subject="10.0.0.5:10911",rocketmq_cluster="Shop"}
        values: _ _ 1x8
      - series: hearsay_critical_problems{job="hearsay",instance="ns-1",problem="addressClash"}
        values: 0 1x9
      - series: hearsay_findings_omitted{job="hearsay",instance="ns-1",problem="addressClash"}
        values: _ 1x9
    promql_expr_test:
      - expr: count without (alertstate, job) (ALERTS{alertstate="firing"})
        eval_time: 20s
        exp_samples: []
      - expr: count without (alertstate, job) (ALERTS{alertstate="firing"})
        eval_time: 30s
        exp_samples:
          - {labels: '{alertname="HearsayCriticalProblem", severity="critical", problem="sharedAddress", subject="10.0.0.5:10911"}', value: 1}
          - {labels: '{alertname="HearsayCriticalProblem", severity="critical", problem="addressClash"}', value: 1}
      - expr: count without (alertstate, job) (ALERTS{alertstate="firing"})
        eval_time: 90s
        exp_samples:
          - {labels: '{alertname="HearsayCriticalProblem", severity="critical", problem="sharedAddress", subject="10.0.0.5:10911"}', value: 1}
          - {labels: '{alertname="HearsayCriticalProblem", severity="critical", problem="addressClash"}', value: 1}
  - name: a broker keeps its RocketMQ cluster when the node that knows it restarts
    interval: 10s
    input_series:
      - series: hearsay_masterless_groups{job="hearsay",instance="ns-1"}
        values: 0 1x20
      - series: hearsay_masterless_groups{job="hearsay",instance="ns-2"}
        values: 0 1x20
      - series: hearsay_broker_problem{job="hearsay",instance="ns-1",problem="masterless",broker="shop-d",id="0"}
        values: _ 1x20
      - series: hearsay_broker_problem{job="hearsay",instance="ns-2",problem="masterless",broker="shop-d",id="0",rocketmq_cluster="Shop"}
        values: _ 1x2 stale
      - series: hearsay_broker_problem{job="hearsay",instance="ns-2",problem="masterless",broker="shop-d",id="0"}
        values: _x4 1x17
    promql_expr_test:
      - expr: count without (alertstate, job) (ALERTS{alertstate="firing"})
        eval_time: 60s
        exp_samples: []
      - expr: count without (alertstate, job) (ALERTS{alertstate="firing"})
        eval_time: 70s
        exp_samples:
          - {labels: '{alertname="HearsayGroupWithoutMaster", severity="warning", broker="shop-d", id="0", rocketmq_cluster="Shop"}', value: 1}
      - expr: count without (alertstate, job) (ALERTS{alertstate="firing"})
        eval_time: 200s
        exp_samples:
          - {labels: '{alertname="HearsayGroupWithoutMaster", severity="warning", broker="shop-d", id="0", rocketmq_cluster="Shop"}', value: 1}
  - name: masters of two RocketMQ clusters alternate under one name, and page once
    interval: 10s
    input_series:
      - series: hearsay_contested_brokers{job="hearsay",instance="ns-1"}
        values: 1x3
      - series: hearsay_broker_problem{job="hearsay",instance="ns-1",problem="contested",broker="shop-d",id="0",rocketmq_cluster="Shop"}
        values: 1 stale 1 stale
      - series: hearsay_broker_problem{job="hearsay",instance="ns-1",problem="contested",broker="shop-d",id="0",rocketmq_cluster="Staging"}
        values: _ 1 stale 1
    promql_expr_test:
      - expr: count without (alertstate, job) (ALERTS{alertstate="firing"})
        eval_time: 0s
        exp_samples:
          - {labels: '{alertname="HearsayBrokersContested", severity="critical", broker="shop-d", id="0", rocketmq_cluster="Shop"}', value: 1}
      - expr: count without (alertstate, job) (ALERTS{alertstate="firing"})
        eval_time: 10s
        exp_samples:
          - {labels: '{alertname="HearsayBrokersContested", severity="critical", broker="shop-d", id="0", rocketmq_cluster="Shop"}', value: 1}
      - expr: count without (alertstate, job) (ALERTS{alertstate="firing"})
        eval_time: 30s
        exp_samples:
          - {labels: '{alertname="HearsayBrokersContested", severity="critical", broker="shop-d", id="0", rocketmq_cluster="Shop"}', value: 1}
  - name: a reload fails, and topics are in several RocketMQ clusters
    interval: 10s
    input_series:
      - series: hearsay_config_last_reload_successful{job="hearsay",instance="ns-1"}
        values: 1 0x8 1x5
      - series: hearsay_config_last_reload_successful{job="hearsay",instance="ns-2"}
        values: 1x30
      - series: hearsay_finding{job="hearsay",instance="ns-1",problem="sharedTopic",level="warning",subject="Orders",topic="Orders"}
        values: _ 1x8 stale
      - series: hearsay_finding{job="hearsay",instance="ns-2",problem="sharedTopic",level="warning",subject="Orders",topic="Orders"}
        values: _ 1x8 stale
      - series: hearsay_finding{job="hearsay",instance="ns-1",problem="sharedTopic",level="notice",subject="Audit",topic="Audit"}
        values: 1x15
    promql_expr_test:
      - expr: count without (alertstate, job) (ALERTS{alertstate="firing"})
        eval_time: 60s
        exp_samples: []
      - expr: count without (alertstate, job) (ALERTS{alertstate="firing"})
        eval_time: 70s
        exp_samples:
          - {labels: '{alertname="HearsayReloadFailed", severity="warning", instance="ns-1"}', value: 1}
          - {labels: '{alertname="HearsayTopicInSeveralClusters", severity="warning", topic="Orders"}', value: 1}
      - expr: count without (alertstate, job) (ALERTS{alertstate="firing"})
        eval_time: 100s
        exp_samples: []
