apiVersion: v2
name: hearsay
description: A NameServer cluster for Apache RocketMQ, with optional anti-entropy gossip
type: application
version: 0.12.0
appVersion: 0.12.0
kubeVersion: ">=1.27.0-0"
