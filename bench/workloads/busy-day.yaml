# hearsay-bench run --file busy-day.yaml
# Only `send` must be there. Options of the command line go before what stands here.
send: hit           # what is timed: heartbeat, changed, light, version, hit, miss, list, mix, churn or fleet
brokers: 60
topics: 2000        # of each broker
spread: 6           # brokers that hold one topic
changed: 5          # topics that differ from one changed registration to the next: a number, 1% or all
clients: 32         # connections of those who look up
bystanders: 0       # more registered brokers, with ten topics each
compressed: false   # deflated registrations
binary: false       # binary headers instead of JSON
style: "5.3"        # or "4.9"
# newTopics: 1      # each second, at one more broker; only with `send: fleet`

# Sent meanwhile, so many a second; the answers are checked. `changed` and `churn` come from as many brokers again.
beside:
  - {send: heartbeat, rate: 2}
  - {send: changed, rate: 10}
  - {send: miss, rate: 500}
