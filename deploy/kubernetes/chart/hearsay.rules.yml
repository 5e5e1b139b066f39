# Prometheus alerts for a Hearsay cluster. Load them with `rule_files: [hearsay.rules.yml]` in a Prometheus that scrapes
# /metrics of every node under the job name `hearsay` (see prometheus.yml). Test them with
# `promtool test rules hearsay.rules.test.yml`.
#
# Nodes belong to one cluster if their targets agree in the labels job, cluster, namespace and service. The last three are
# optional. Every `by` and `on` lists all four, so that one cluster neither raises nor suppresses the alerts of another.
#
# An alert is critical if clients fail now. It has the level of the least harmful problem that raises it
# (docs/monitoring.md); a notice is `info`.
#
# One cause raises one alert, and HearsayTopicsUnwritable if topics in use depend on it.
# Alerts about brokers are therefore aggregated over the nodes. Up to five brokers get an alert
# each, with the labels `broker`, `id` and `rocketmq_cluster`; more brokers share one alert.
#
# Each runbook_url leads to the manual that the package installs. To use another copy, give Prometheus the external label
# `hearsay_manual`, with the address that precedes /docs/alerts.md.
groups:
  - name: hearsay-nodes
    rules:
      - alert: HearsayNodeDown
        expr: up{job="hearsay"} == 0
        for: 1m
        labels:
          severity: warning
        annotations:
          summary: "NameServer {{ $labels.instance }} is down"
          runbook_url: '{{ or $externalLabels.hearsay_manual "file:///usr/share/doc/hearsay" }}/docs/alerts.md#hearsaynodedown'
          description: >-
            Prometheus cannot scrape the node. Clients and brokers use the other nodes. Check the process, its log and the
            network from Prometheus to the node.
      - alert: HearsayAllNodesDown
        expr: max by (job, cluster, namespace, service) (up{job="hearsay"}) == 0
        for: 30s
        labels:
          severity: critical
        annotations:
          summary: "No NameServer of the cluster answers"
          runbook_url: '{{ or $externalLabels.hearsay_manual "file:///usr/share/doc/hearsay" }}/docs/alerts.md#hearsayallnodesdown'
          description: >-
            Running clients keep their routes, but new ones get none. Check the nodes, and the network from Prometheus to them.
      - alert: HearsayCertificateExpiring
        expr: hearsay_certificate_expiry_time_seconds - time() < 14 * 86400
        labels:
          severity: warning
        annotations:
          summary: "The {{ $labels.port }} certificate of {{ $labels.instance }} expires within 14 days"
          runbook_url: '{{ or $externalLabels.hearsay_manual "file:///usr/share/doc/hearsay" }}/docs/alerts.md#hearsaycertificateexpiring'
          description: "Replace its files. The node loads them without a restart."
      # A pod that is deleted or Pending has no `up` series. Nodes are counted, because a replaced pod has a new address. The
      # inner minimum ignores the moment in which both addresses exist. After a scale-down, no node lists the removed peer.
      - alert: HearsayNodesMissing
        expr: max_over_time(min_over_time(count by (job, cluster, namespace, service) (up{job="hearsay"})[5m:1m])[1h:1m]) - count by (job, cluster, namespace, service) (up{job="hearsay"}) > 0 unless count by (job, cluster, namespace, service) (up{job="hearsay"}) > max by (job, cluster, namespace, service) (count by (job, cluster, namespace, service, instance) (hearsay_gossip_peer_connected))
        for: 5m
        labels:
          severity: warning
        annotations:
          summary: "{{ $value }} NameServer(s) disappeared from service discovery"
          runbook_url: '{{ or $externalLabels.hearsay_manual "file:///usr/share/doc/hearsay" }}/docs/alerts.md#hearsaynodesmissing'
          description: >-
            Look for pods that are Pending or evicted. The alert ends after one hour, or when the other nodes gossip and no
            longer list these nodes.
      - alert: HearsayAllNodesMissing
        expr: group by (job, cluster, namespace, service) (max_over_time(up{job="hearsay"}[1d])) unless on (job, cluster, namespace, service) up{job="hearsay"}
        for: 1m
        labels:
          severity: critical
        annotations:
          summary: "All NameServers of a cluster disappeared from service discovery"
          runbook_url: '{{ or $externalLabels.hearsay_manual "file:///usr/share/doc/hearsay" }}/docs/alerts.md#hearsayallnodesmissing'
          description: >-
            Clients probably get no routes. Look for pods that are Pending or evicted. If you removed the cluster or changed
            its labels, silence the alert; it ends after one day.
      - alert: HearsayNotScraped
        expr: absent_over_time(up{job="hearsay"}[1d])
        for: 15m
        labels:
          severity: warning
        annotations:
          summary: "Prometheus has no target with the job name hearsay"
          runbook_url: '{{ or $externalLabels.hearsay_manual "file:///usr/share/doc/hearsay" }}/docs/alerts.md#hearsaynotscraped'
          description: "A failed node raises no alert. Check that the nodes exist, and that their targets have this job name."
      - alert: HearsayNotReady
        expr: hearsay_ready == 0 unless on (job, cluster, namespace, service, instance) hearsay_gossip_state{state="isolated"} == 1
        for: 5m
        labels:
          severity: warning
        annotations:
          summary: "NameServer {{ $labels.instance }} is not ready"
          runbook_url: '{{ or $externalLabels.hearsay_manual "file:///usr/share/doc/hearsay" }}/docs/alerts.md#hearsaynotready'
          description: >-
            The node is warming up, shutting down or without brokers, or it refuses its peers' brokers. Read the reason at
            http://{{ $labels.instance }}/readyz.
      - alert: HearsayLoopLag
        expr: histogram_quantile(0.99, sum by (job, cluster, namespace, service, instance, le) (rate(hearsay_loop_lag_seconds_bucket[5m]))) > 0.1
        for: 5m
        labels:
          severity: warning
        annotations:
          summary: "Event loop lag p99 is above 100 ms on {{ $labels.instance }}"
          runbook_url: '{{ or $externalLabels.hearsay_manual "file:///usr/share/doc/hearsay" }}/docs/alerts.md#hearsaylooplag'
          description: "The node answers late. Give it more CPU, and check whether its host is throttled or paused."
      # The histogram is in microseconds.
      - alert: HearsayLookupsSlow
        expr: histogram_quantile(0.99, sum by (job, cluster, namespace, service, instance, le) (rate(rocketmq_namesrv_route_end_to_end_latency_bucket[5m]))) > 50000
        for: 5m
        labels:
          severity: warning
        annotations:
          summary: "Route lookup latency p99 is above 50 ms on {{ $labels.instance }}"
          runbook_url: '{{ or $externalLabels.hearsay_manual "file:///usr/share/doc/hearsay" }}/docs/alerts.md#hearsaylookupsslow'
          description: >-
            This time does not include the network. Give the node more CPU, and check hearsay_requests_total for many
            registrations or lookups of large routes.
      - alert: HearsayClockStalled
        expr: increase(hearsay_gossip_stall_seconds_total[10m]) > 5
        labels:
          severity: warning
        annotations:
          summary: "NameServer {{ $labels.instance }} was paused"
          runbook_url: '{{ or $externalLabels.hearsay_manual "file:///usr/share/doc/hearsay" }}/docs/alerts.md#hearsayclockstalled'
          description: >-
            The node's clock lost more than 5 s in 10 minutes. Check whether its virtual machine was paused or migrated.
      - alert: HearsayStorageFailing
        expr: hearsay_storage_failing == 1
        for: 30s
        labels:
          severity: warning
        annotations:
          summary: "NameServer {{ $labels.instance }} cannot write to its disk"
          runbook_url: '{{ or $externalLabels.hearsay_manual "file:///usr/share/doc/hearsay" }}/docs/alerts.md#hearsaystoragefailing'
          description: >-
            The node still serves routes, but refuses changes of key-values. Free disk space or fix the permissions of the data
            directory; http://{{ $labels.instance }}/readyz shows the error.
      - alert: HearsayReloadFailed
        expr: hearsay_config_last_reload_successful == 0
        for: 1m
        labels:
          severity: warning
        annotations:
          summary: "NameServer {{ $labels.instance }} could not reload its configuration"
          runbook_url: '{{ or $externalLabels.hearsay_manual "file:///usr/share/doc/hearsay" }}/docs/alerts.md#hearsayreloadfailed'
          description: >-
            The node keeps its earlier settings, and may not start again with this file. Its log has the error.
            Fix the file and reload the node.
      # 80% of the memory limit in the Kubernetes manifest and the Helm chart.
      - alert: HearsayMemory
        expr: process_resident_memory_bytes{job="hearsay"} > 1717986918
        for: 10m
        labels:
          severity: warning
        annotations:
          summary: "NameServer {{ $labels.instance }} uses more than 1.6 GiB of memory"
          runbook_url: '{{ or $externalLabels.hearsay_manual "file:///usr/share/doc/hearsay" }}/docs/alerts.md#hearsaymemory'
          description: >-
            The Kubernetes manifest limits a node to 2 GiB. Check the metrics for topics, brokers and connections.
            Then lower the limits in cluster.yaml, or raise both the memory limit and this threshold.
  # The order matters in this group: later rules read the ALERTS series of earlier ones, to ignore their consequences.
  - name: hearsay-brokers
    rules:
      # Nodes can differ in the labels of one fault. A change of an alert's labels would restart its `for` and page again.
      # So `topk` chooses one set of labels for each broker or topic. The set that is already in use has the highest weight,
      # and the most complete one has the next.
      - record: broker:hearsay_problem:reported
        expr: group by (job, cluster, namespace, service, broker, rocketmq_cluster) (hearsay_broker_problem{problem!="cut"} or hearsay_finding{level="critical",broker!=""})
      - record: broker:hearsay_problem:chosen
        expr: >-
          group by (job, cluster, namespace, service, broker, rocketmq_cluster) (topk by (job, cluster, namespace, service, broker) (1,
          3 * (broker:hearsay_problem:chosen and on (job, cluster, namespace, service, broker) broker:hearsay_problem:reported)
          or 2 * broker:hearsay_problem:reported{rocketmq_cluster!=""}
          or 1 * broker:hearsay_problem:reported))
      - record: topic:hearsay_outage:reported
        expr: >-
          group by (job, cluster, namespace, service, topic, view, broker, rocketmq_cluster) (hearsay_finding{problem="topicOutage",level="critical",topic!=""}
          or label_replace(hearsay_finding{problem="viewOutage",level="critical",topic!=""}, "view", "$1", "subject", "(.*)"))
      # One alert for each topic that a node names, and one without a topic for all the others.
      - alert: HearsayTopicsUnwritable
        expr: >-
          topk by (job, cluster, namespace, service, topic, view) (1,
          4 * group by (job, cluster, namespace, service, topic, view, broker, rocketmq_cluster) (ALERTS{alertname="HearsayTopicsUnwritable"} and on (job, cluster, namespace, service, topic, view) topic:hearsay_outage:reported)
          or 3 * topic:hearsay_outage:reported{rocketmq_cluster!=""}
          or 2 * topic:hearsay_outage:reported{rocketmq_cluster=""} * on (job, cluster, namespace, service, broker) group_left (rocketmq_cluster) broker:hearsay_problem:chosen
          or 1 * topic:hearsay_outage:reported)
          or max by (job, cluster, namespace, service) (hearsay_unwritable_topics) > 0 and on (job, cluster, namespace, service) (
          hearsay_findings_omitted{problem=~"topicOutage|viewOutage"} > 0
          or hearsay_unwritable_topics > 0 unless on (job, cluster, namespace, service, instance) hearsay_finding{problem=~"topicOutage|viewOutage",level="critical",topic!=""})
        for: 15s
        labels:
          severity: critical
        annotations:
          summary: "{{ if $labels.topic }}Topic {{ $labels.topic }}{{ else }}At least {{ $value }} topic(s) in use{{ end }} cannot be written{{ with $labels.view }} through view {{ . }}{{ end }}{{ if $labels.broker }} at broker group {{ $labels.broker }}{{ end }}{{ if $labels.rocketmq_cluster }} in RocketMQ cluster {{ $labels.rocketmq_cluster }}{{ end }}"
          runbook_url: '{{ or $externalLabels.hearsay_manual "file:///usr/share/doc/hearsay" }}/docs/alerts.md#hearsaytopicsunwritable'
          description: >-
            At least one node has no working master for a topic in use, at its main port or in an address view. A node that is cut
            off reports the same, although the masters run. Run hearsay status, which names the cause, before you change a broker.
      # One alert for each address or view that a node names, and one without a subject for all the others.
      # The two problems that are left out have their own critical alerts.
      - alert: HearsayCriticalProblem
        expr: >-
          topk by (job, cluster, namespace, service, problem, subject) (1,
          3 * group by (job, cluster, namespace, service, problem, subject, broker, rocketmq_cluster) (ALERTS{alertname="HearsayCriticalProblem"} and on (job, cluster, namespace, service, problem, subject) hearsay_finding{level="critical"})
          or 2 * group by (job, cluster, namespace, service, problem, subject, broker, rocketmq_cluster) (hearsay_finding{level="critical",rocketmq_cluster!=""})
          or group by (job, cluster, namespace, service, problem, subject, broker) (hearsay_finding{level="critical"}))
          and on (job, cluster, namespace, service, problem) hearsay_critical_problems{problem!~"topicOutage|contested"} > 0
          or max by (job, cluster, namespace, service, problem) (hearsay_critical_problems{problem!~"topicOutage|contested"} > 0
          unless on (job, cluster, namespace, service, instance, problem) (hearsay_finding{level="critical"} unless on (job, cluster, namespace, service, instance, problem) hearsay_findings_omitted > 0))
        for: 15s
        labels:
          severity: critical
        annotations:
          summary: "A node reports the critical problem {{ $labels.problem }}{{ if $labels.subject }} for {{ $labels.subject }}{{ end }}{{ if $labels.rocketmq_cluster }} in RocketMQ cluster {{ $labels.rocketmq_cluster }}{{ end }}"
          runbook_url: '{{ or $externalLabels.hearsay_manual "file:///usr/share/doc/hearsay" }}/docs/alerts.md#hearsaycriticalproblem'
          description: >-
            Clients fail, for example because their routes lead to the wrong broker. hearsay status names the brokers or the view, and what to do.
      - alert: HearsayTopicInSeveralClusters
        expr: group by (job, cluster, namespace, service, topic) (hearsay_finding{problem="sharedTopic",level="warning"})
        for: 1m
        labels:
          severity: warning
        annotations:
          summary: "Topic {{ $labels.topic }} has queues in several RocketMQ clusters"
          runbook_url: '{{ or $externalLabels.hearsay_manual "file:///usr/share/doc/hearsay" }}/docs/alerts.md#hearsaytopicinseveralclusters'
          description: >-
            Producers send to all of them. hearsay status names the brokers. If one does not belong here, consume its
            messages, and correct its namesrvAddr. access.register.clusters keeps other clusters out.
      - alert: HearsayIsolated
        expr: hearsay_gossip_state{state="isolated"} == 1
        for: 30s
        labels:
          severity: warning
        annotations:
          summary: "NameServer {{ $labels.instance }} is isolated"
          runbook_url: '{{ or $externalLabels.hearsay_manual "file:///usr/share/doc/hearsay" }}/docs/alerts.md#hearsayisolated'
          description: >-
            The node reaches no peer and receives no heartbeats from any broker, so its routes are out of date. Check its
            network, and keep clients away from it.
      # A late broker proves the partition, so there is no `for`. The alert continues after the node has removed the brokers.
      - alert: HearsayLinkCut
        expr: max by (job, cluster, namespace, service, instance) (sum by (job, cluster, namespace, service, instance, peer) (hearsay_divergences{kind=~"lateHere|missingHere"})) > 0 and on (job, cluster, namespace, service, instance) (hearsay_divergences{kind="lateHere"} > 0 or max_over_time(ALERTS{alertname="HearsayLinkCut"}[1m])) unless on (job, cluster, namespace, service, instance) ALERTS{alertname="HearsayIsolated"}
        labels:
          severity: warning
        annotations:
          summary: "{{ $labels.instance }} receives no heartbeats from {{ $value }} broker(s)"
          runbook_url: '{{ or $externalLabels.hearsay_manual "file:///usr/share/doc/hearsay" }}/docs/alerts.md#hearsaylinkcut'
          description: >-
            Other nodes receive these heartbeats, so check that the brokers' namesrvAddr lists this node, then the network
            from the brokers to it, then its log. In gossip modes off and
            observe, the node removes the brokers from its routes after their timeout. hearsay diff lists all of them.
          brokers: >-
            {{ range $index, $series := printf "hearsay_broker_problem{problem='cut',job=%q,cluster=%q,namespace=%q,service=%q,instance=%q}"
            $labels.job $labels.cluster $labels.namespace $labels.service $labels.instance
            | query | sortByLabel "broker" }}{{ if $index }}, {{ end }}{{ $series.Labels.broker }}:{{ $series.Labels.id }}{{ end }}
      - alert: HearsayDivergence
        expr: (max by (job, cluster, namespace, service, instance, kind) (hearsay_divergences{kind="missingHere"}) > 0 unless on (job, cluster, namespace, service, instance) ALERTS{alertname=~"HearsayLinkCut|HearsayIsolated"}) or max by (job, cluster, namespace, service, kind) (hearsay_divergences{kind=~"content|permission|keyValue"}) > 0
        for: 2m
        labels:
          severity: warning
        annotations:
          summary: "The nodes have {{ $value }} difference(s) of kind {{ $labels.kind }}"
          runbook_url: '{{ or $externalLabels.hearsay_manual "file:///usr/share/doc/hearsay" }}/docs/alerts.md#hearsaydivergence'
          description: >-
            Clients get different answers from different nodes. Run hearsay diff to see what differs and how to fix it.
      - alert: HearsayGroupWithoutMaster
        expr: (max by (job, cluster, namespace, service, broker, id) (hearsay_broker_problem{problem="masterless"} and on (job, cluster, namespace, service, instance) hearsay_masterless_groups <= 5 unless on (job, cluster, namespace, service, instance) ALERTS{alertname=~"HearsayLinkCut|HearsayIsolated"}) * on (job, cluster, namespace, service, broker) group_left (rocketmq_cluster) broker:hearsay_problem:chosen) or on (job, cluster, namespace, service) max by (job, cluster, namespace, service) (hearsay_masterless_groups unless on (job, cluster, namespace, service, instance) ALERTS{alertname=~"HearsayLinkCut|HearsayIsolated"}) > 0
        for: 1m
        labels:
          severity: warning
        annotations:
          summary: "No master in {{ if $labels.broker }}broker group {{ $labels.broker }}{{ else }}{{ $value }} broker group(s){{ end }}{{ if $labels.rocketmq_cluster }} in RocketMQ cluster {{ $labels.rocketmq_cluster }}{{ end }}"
          runbook_url: '{{ or $externalLabels.hearsay_manual "file:///usr/share/doc/hearsay" }}/docs/alerts.md#hearsaygroupwithoutmaster'
          description: >-
            Producers cannot send to a group without a master. Run hearsay status before you promote a slave: if half of
            the nodes cannot be reached, the master may run on the other side of a partition.
      - alert: HearsayMassEviction
        expr: max by (job, cluster, namespace, service) (sum by (job, cluster, namespace, service, instance) (increase(hearsay_evictions_total{cause=~"expired|connectionClosed"}[5m])) unless on (job, cluster, namespace, service, instance) max_over_time(ALERTS{alertname=~"HearsayLinkCut|HearsayIsolated"}[5m])) > 5
        labels:
          severity: warning
        annotations:
          summary: "A node removed more than 5 brokers within 5 minutes"
          runbook_url: '{{ or $externalLabels.hearsay_manual "file:///usr/share/doc/hearsay" }}/docs/alerts.md#hearsaymasseviction'
          description: >-
            Either many brokers died, or a node is cut off from them. Run hearsay status to see which brokers and nodes are
            affected.
      # A lost master whose slaves still run is reported by HearsayGroupWithoutMaster.
      - alert: HearsayBrokerLost
        expr: ((max by (job, cluster, namespace, service, broker, id) (hearsay_broker_problem{problem=~"lost|excluded"} and on (job, cluster, namespace, service, instance) hearsay_lost_brokers + hearsay_aside_brokers <= 5 unless on (job, cluster, namespace, service, instance) ALERTS{alertname=~"HearsayLinkCut|HearsayIsolated"}) * on (job, cluster, namespace, service, broker) group_left (rocketmq_cluster) broker:hearsay_problem:chosen unless on (job, cluster, namespace, service, broker, id) hearsay_broker_problem{problem="masterless"}) or on (job, cluster, namespace, service) max by (job, cluster, namespace, service) (hearsay_lost_brokers + hearsay_aside_brokers - hearsay_masterless_groups unless on (job, cluster, namespace, service, instance) ALERTS{alertname=~"HearsayLinkCut|HearsayIsolated"}) > 0) unless on (job, cluster, namespace, service) ALERTS{alertname="HearsayMassEviction"}
        for: 2m
        labels:
          severity: warning
        annotations:
          summary: "{{ if $labels.broker }}{{ $labels.broker }}:{{ $labels.id }}{{ else }}{{ $value }} broker(s){{ end }}{{ if $labels.rocketmq_cluster }} in RocketMQ cluster {{ $labels.rocketmq_cluster }}{{ end }} has left, and has not returned"
          runbook_url: '{{ or $externalLabels.hearsay_manual "file:///usr/share/doc/hearsay" }}/docs/alerts.md#hearsaybrokerlost'
          description: >-
            The broker crashed, cannot be reached, or is a master that was stopped without a drain. Check its process, its log and
            the network. If it was removed on purpose, the alert ends after one hour; for a master, also with hearsay drain.
      - alert: HearsayBrokerPortSilent
        expr: count by (job, cluster, namespace, service, broker, id) (hearsay_broker_problem{problem="silentPort"}) * on (job, cluster, namespace, service, broker) group_left (rocketmq_cluster) broker:hearsay_problem:chosen > on (job, cluster, namespace, service) group_left count by (job, cluster, namespace, service) (hearsay_unprobed_brokers) / 2
        for: 1m
        labels:
          severity: warning
        annotations:
          summary: "{{ $labels.broker }}:{{ $labels.id }}{{ if $labels.rocketmq_cluster }} in RocketMQ cluster {{ $labels.rocketmq_cluster }}{{ end }} still registers, but its port has stopped answering most nodes"
          runbook_url: '{{ or $externalLabels.hearsay_manual "file:///usr/share/doc/hearsay" }}/docs/alerts.md#hearsaybrokerportsilent'
          description: >-
            Sends to it probably fail. Check its listen port and its firewall, or run hearsay drain.
      - alert: HearsayBrokersUnprobed
        expr: min by (job, cluster, namespace, service) (hearsay_unprobed_brokers) > 0
        for: 10m
        labels:
          severity: info
        annotations:
          summary: "{{ $value }} broker(s) have never answered a probe"
          runbook_url: '{{ or $externalLabels.hearsay_manual "file:///usr/share/doc/hearsay" }}/docs/alerts.md#hearsaybrokersunprobed'
          description: >-
            A failure of their hosts is noticed only at their timeout. Let the nodes reach their listen ports; behind a NAT, set
            probes.advertisedNetworks. hearsay status names them.
      - alert: HearsayBrokersProtected
        expr: hearsay_protected_brokers > 0 unless on (job, cluster, namespace, service, instance) ALERTS{alertname=~"HearsayLinkCut|HearsayIsolated"}
        for: 5m
        labels:
          severity: warning
        annotations:
          summary: "{{ $labels.instance }} keeps {{ $value }} broker(s) in its routes without first-hand heartbeats"
          runbook_url: '{{ or $externalLabels.hearsay_manual "file:///usr/share/doc/hearsay" }}/docs/alerts.md#hearsaybrokersprotected'
          description: "Only other nodes receive their heartbeats. Fix the network from these brokers to this node."
      # Clients already avoid these brokers. If one stays away, HearsayGroupWithoutMaster or HearsayBrokerLost follows.
      - alert: HearsayBrokersAside
        expr: (max by (job, cluster, namespace, service, broker, id) (hearsay_broker_problem{problem="excluded"} and on (job, cluster, namespace, service, instance) hearsay_aside_brokers <= 5 unless on (job, cluster, namespace, service, instance) ALERTS{alertname="HearsayIsolated"}) * on (job, cluster, namespace, service, broker) group_left (rocketmq_cluster) broker:hearsay_problem:chosen) or on (job, cluster, namespace, service) max by (job, cluster, namespace, service) (hearsay_aside_brokers unless on (job, cluster, namespace, service, instance) ALERTS{alertname="HearsayIsolated"}) > 0
        labels:
          severity: warning
        annotations:
          summary: "At least one node gets no answer from {{ if $labels.broker }}{{ $labels.broker }}:{{ $labels.id }}{{ else }}{{ $value }} broker(s){{ end }}{{ if $labels.rocketmq_cluster }} in RocketMQ cluster {{ $labels.rocketmq_cluster }}{{ end }}"
          runbook_url: '{{ or $externalLabels.hearsay_manual "file:///usr/share/doc/hearsay" }}/docs/alerts.md#hearsaybrokersaside'
          description: >-
            The broker is excluded from routes until it answers again. Its host may be down, or its process may hang. A node
            without a majority knows only that it gets no answer itself, so run hearsay status first.
      - alert: HearsayMassSilence
        expr: max by (job, cluster, namespace, service) (hearsay_spared_brokers unless on (job, cluster, namespace, service, instance) ALERTS{alertname="HearsayIsolated"} unless on (job, cluster, namespace, service, instance) (max by (job, cluster, namespace, service, instance) (hearsay_gossip_peer_connected) == 0 and on (job, cluster, namespace, service) hearsay_gossip_peer_connected == 1)) > 0
        labels:
          severity: warning
        annotations:
          summary: "Most broker hosts have stopped answering; silent brokers: {{ $value }}"
          runbook_url: '{{ or $externalLabels.hearsay_manual "file:///usr/share/doc/hearsay" }}/docs/alerts.md#hearsaymasssilence'
          description: >-
            The cause may be the network, so the brokers stay in the routes until their timeout. Check their hosts, and
            the network between them and the nodes.
      - alert: HearsayBrokersContested
        expr: (max by (job, cluster, namespace, service, broker, id) (hearsay_broker_problem{problem="contested",id="0"} and on (job, cluster, namespace, service, instance) hearsay_contested_brokers <= 5) * on (job, cluster, namespace, service, broker) group_left (rocketmq_cluster) broker:hearsay_problem:chosen) or on (job, cluster, namespace, service) max by (job, cluster, namespace, service) (hearsay_contested_brokers unless on (job, cluster, namespace, service, instance) hearsay_critical_problems{problem="contested"} == 0) > 0
        labels:
          severity: critical
        annotations:
          summary: "Several brokers register as {{ if $labels.broker }}{{ $labels.broker }}:{{ $labels.id }}{{ else }}the same broker, in {{ $value }} case(s){{ end }}{{ if $labels.rocketmq_cluster }} in RocketMQ cluster {{ $labels.rocketmq_cluster }}{{ end }}"
          runbook_url: '{{ or $externalLabels.hearsay_manual "file:///usr/share/doc/hearsay" }}/docs/alerts.md#hearsaybrokerscontested'
          description: >-
            The routes alternate between them. Give each broker its own brokerName or brokerId. Under a controller, a store
            may have been copied with its file brokerIdentity. hearsay diff shows their addresses.
      - alert: HearsaySlavesContested
        expr: count by (job, cluster, namespace, service) (group by (job, cluster, namespace, service, broker, id) (hearsay_broker_problem{problem="contested",id!="0"}))
        labels:
          severity: warning
        annotations:
          summary: "Several slaves register under one name and id, in {{ $value }} case(s)"
          runbook_url: '{{ or $externalLabels.hearsay_manual "file:///usr/share/doc/hearsay" }}/docs/alerts.md#hearsayslavescontested'
          description: >-
            The routes alternate between them. Give each slave its own brokerId. hearsay diff shows their addresses.
      - alert: HearsayRegistrationsRefused
        expr: sum by (job, cluster, namespace, service, kind) (increase(hearsay_table_events_total{kind=~"refused|conflict"}[10m])) > 0
        for: 10m
        labels:
          severity: warning
        annotations:
          summary: "The nodes refuse broker registrations ({{ $labels.kind }})"
          runbook_url: '{{ or $externalLabels.hearsay_manual "file:///usr/share/doc/hearsay" }}/docs/alerts.md#hearsayregistrationsrefused'
          description: >-
            A limit is exceeded, a registration is malformed, or two brokers use the same id. A new topic that a broker registers
            right after a node's restart counts too, and needs no repair. Run hearsay events to see the broker and the reason.
      - alert: HearsayRegistrationsRefused
        expr: count by (job, cluster, namespace, service, broker, host, reason) (hearsay_refused_broker) > 0
        labels:
          severity: warning
          kind: access
        annotations:
          summary: "The nodes refuse the registrations of {{ $labels.broker }} from {{ $labels.host }}"
          runbook_url: '{{ or $externalLabels.hearsay_manual "file:///usr/share/doc/hearsay" }}/docs/alerts.md#hearsayregistrationsrefused'
          description: >-
            An access rule or the TLS mode keeps the broker out, so it leaves the routes. The reason is its {{ $labels.reason }}.
            hearsay status prints the rule, and the line of configuration that allows the broker.
      - alert: HearsayBrokerCountsDiffer
        expr: max by (job, cluster, namespace, service) (rocketmq_namesrv_active_brokers) - min by (job, cluster, namespace, service) (rocketmq_namesrv_active_brokers) > 0 unless on (job, cluster, namespace, service) ALERTS{alertname=~"HearsayLinkCut|HearsayIsolated|HearsayDivergence"}
        for: 5m
        labels:
          severity: warning
        annotations:
          summary: "The nodes have different numbers of brokers"
          runbook_url: '{{ or $externalLabels.hearsay_manual "file:///usr/share/doc/hearsay" }}/docs/alerts.md#hearsaybrokercountsdiffer'
          description: >-
            A broker does not register with every node. This alert also works without gossip. Run hearsay diff to find the
            broker, then check its namesrvAddr and the network.
  - name: hearsay-gossip
    rules:
      # A node that is down, missing or isolated has its own alert. A node that alone has lost all its peers gets one alert.
      - alert: HearsayPeerUnreachable
        expr: ((max by (job, cluster, namespace, service, instance) (hearsay_gossip_peer_connected) == 0 and on (job, cluster, namespace, service) hearsay_gossip_peer_connected == 1) or on (job, cluster, namespace, service) hearsay_gossip_peer_connected == 0) unless on (job, cluster, namespace, service) up == 0 unless on (job, cluster, namespace, service) ALERTS{alertname="HearsayNodesMissing"} unless on (job, cluster, namespace, service) hearsay_gossip_state{state="isolated"} == 1
        for: 2m
        labels:
          severity: warning
        annotations:
          summary: "{{ $labels.instance }} has no gossip connection to {{ if $labels.peer }}{{ $labels.peer }}{{ else }}any peer{{ end }}"
          runbook_url: '{{ or $externalLabels.hearsay_manual "file:///usr/share/doc/hearsay" }}/docs/alerts.md#hearsaypeerunreachable'
          description: >-
            The two nodes neither compare their tables nor protect each other's brokers. Run hearsay status to see the reason,
            and check the network between their gossip ports.
      - alert: HearsayDuplicateNode
        expr: max by (job, cluster, namespace, service, kind, peer) (hearsay_divergences{kind="duplicateID"}) > 0
        labels:
          severity: warning
        annotations:
          summary: "Two nodes use the name {{ $labels.peer }}"
          runbook_url: '{{ or $externalLabels.hearsay_manual "file:///usr/share/doc/hearsay" }}/docs/alerts.md#hearsayduplicatenode'
          description: "The other nodes refuse the copy. hearsay status names both hosts. Stop the copy, or give it its own gossip key."
      - alert: HearsayGossipMisfit
        expr: hearsay_divergences{kind=~"configuration|clock"} > 0
        for: 1m
        labels:
          severity: warning
        annotations:
          summary: "{{ $labels.instance }} and {{ $labels.peer }} have a {{ $labels.kind }} mismatch"
          runbook_url: '{{ or $externalLabels.hearsay_manual "file:///usr/share/doc/hearsay" }}/docs/alerts.md#hearsaygossipmisfit'
          description: >-
            Their gossip label, key, timings or clocks differ. Run hearsay status to see the difference and how to fix it.

  # These read the file of `hearsay doctor --metrics` through node_exporter, under any job name.
  - name: hearsay-doctor
    rules:
      - alert: HearsayDoctorFailing
        expr: hearsay_doctor_client_failures >= 3
        labels:
          severity: critical
        annotations:
          summary: "Clients of {{ if $labels.check }}{{ $labels.check }}{{ else }}all topics{{ end }} fail"
          runbook_url: '{{ or $externalLabels.hearsay_manual "file:///usr/share/doc/hearsay" }}/docs/alerts.md#hearsaydoctorfailing'
          description: >-
            In three runs in a row, the topic had no writable master or one that cannot take sends, or the group did not consume.
            Run journalctl -u hearsay-doctor on {{ $labels.instance }}.
      # One server can fail a step of every check, so the checks share one alert.
      - alert: HearsayDoctorDegraded
        expr: max by (job, cluster, namespace, service, instance, step) (hearsay_doctor_consecutive_failures >= 3 unless ignoring (step, check) hearsay_doctor_client_failures >= 3)
        labels:
          severity: warning
        annotations:
          summary: "hearsay doctor on {{ $labels.instance }} fails at step {{ $labels.step }}"
          runbook_url: '{{ or $externalLabels.hearsay_manual "file:///usr/share/doc/hearsay" }}/docs/alerts.md#hearsaydoctordegraded'
          description: "No client is known to fail. journalctl -u hearsay-doctor has the cause."
      # Steps that a healthy set-up never allows, as behind a proxy, do not have this metric.
      - alert: HearsayDoctorNotChecked
        expr: hearsay_doctor_unanswered == 1 unless ignoring (step) hearsay_doctor_client_failures >= 3
        for: 15m
        labels:
          severity: warning
        annotations:
          summary: "hearsay doctor cannot check step {{ $labels.step }} for {{ if $labels.check }}{{ $labels.check }}{{ else }}all topics{{ end }}"
          runbook_url: '{{ or $externalLabels.hearsay_manual "file:///usr/share/doc/hearsay" }}/docs/alerts.md#hearsaydoctornotchecked'
          description: "A server refuses or ignores its requests, or --send cannot try a master. Its output has the reason."
      - alert: HearsayDoctorStale
        expr: time() - (min by (job, cluster, namespace, service, instance) (hearsay_doctor_last_run_timestamp_seconds) or max by (job, cluster, namespace, service, instance) (max_over_time(hearsay_doctor_last_run_timestamp_seconds[1d]))) > 900
        labels:
          severity: warning
        annotations:
          summary: "hearsay doctor on {{ $labels.instance }} has given no result for 15 minutes"
          runbook_url: '{{ or $externalLabels.hearsay_manual "file:///usr/share/doc/hearsay" }}/docs/alerts.md#hearsaydoctorstale'
          description: >-
            Check hearsay-doctor.timer, its service and node_exporter. If you have removed the file, the alert ends after one day.
