#!/bin/sh
# A node and two brokers on 10.77.0.0/24, with a producer and a consumer there and another pair outside. Those outside reach
# nothing but three ports that a gateway forwards. Run it in new user, network and PID namespaces.
#
#   behind_nat.sh HEARSAY PYTHON CPP_CLIENT     prints what each side sent and received
#   behind_nat.sh probe                         only builds the network
set -eu

unshare -n sleep 600 &
outer=$!
outside() { nsenter -t "$outer" -n "$@"; }
inside() { "$@"; }
while [ "$(readlink "/proc/$outer/ns/net")" = "$(readlink /proc/self/ns/net)" ]; do sleep 0.05; done
ip link set lo up
for host in 1 2 3; do ip address add "10.77.0.$host/32" dev lo; done
ip link add gateway type veth peer name uplink netns "$outer"
ip address add 203.0.113.1/24 dev gateway
ip link set gateway up
outside ip address add 203.0.113.2/24 dev uplink
outside ip link set uplink up
nft -f - <<'RULES'
table ip gateway {
    chain forwarded {
        type nat hook prerouting priority dstnat
        tcp dport 9876 dnat to 10.77.0.1:19876
        tcp dport 30911 dnat to 10.77.0.2:10911
        tcp dport 30921 dnat to 10.77.0.3:10911
    }
}
RULES
[ "$1" != probe ] || exit 0
hearsay=$1 python=$2 client=$3

HEARSAY_VIEWS='[{name: outside, port: 19876, clientsOnly: true, addresses: {"a:0": "203.0.113.1:30911", "10.77.0.3:10911": "203.0.113.1:30921"}}]' \
    "$hearsay" serve --listen 10.77.0.1:9876 >node.log 2>&1 &
"$hearsay" broker --name a --listen 10.77.0.2:10911 -n 10.77.0.1:9876 --topic orders --heartbeat 1s >a.log 2>&1 &
"$hearsay" broker --name b --listen 10.77.0.3:10911 -n 10.77.0.1:9876 --topic orders --heartbeat 1s >b.log 2>&1 &
until [ "$("$hearsay" route orders -n 10.77.0.1:9876 2>/dev/null | grep -c master)" = 2 ]; do sleep 0.05; done

start() { # SIDE NAMESRV
    "$1" "$python" -u "$client" consume "$2" orders "$1" >"$1.consumer" &
    "$1" "$python" -u "$client" produce "$2" orders 100 0 >"$1.producer" &
}
count() { grep -c "^$1" "$2" || true; }
start inside 10.77.0.1:9876
start outside 203.0.113.1:9876
for side in inside outside; do
    until grep -qs '^done' "$side.producer" && [ "$(count received "$side.consumer")" -ge 200 ]; do sleep 0.05; done
    echo "$side: sent $(count sent "$side.producer"), retried $(count retry "$side.producer")," \
        "received $(count received "$side.consumer")"
done
