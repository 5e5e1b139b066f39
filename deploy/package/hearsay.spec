# Made by deploy/package/build, which defines `version` and `tree`, the root of all files.
Name: hearsay
Version: %{version}
Release: 1
Summary: NameServer cluster for Apache RocketMQ
License: Apache-2.0
# The program is linked whole: of the system it needs a shell, and who makes its user.
AutoReqProv: no
Requires: /bin/sh
Requires(pre): /usr/sbin/useradd
# For experiments in network namespaces: ip, nft and setpriv.
Recommends: iproute nftables util-linux

# Nothing of the machine that packs gets in, and what is packed stays as it is.
%define _buildhost localhost
%define use_source_date_epoch_as_buildtime 1
%define _binary_payload w2.xzdio
%define __os_install_post %{nil}
%define debug_package %{nil}
%define _build_id_links none

%description
A cluster of independent nodes that tell RocketMQ's producers and consumers which broker has which topic. Unmodified
brokers, clients and admin tools of RocketMQ 4.9 and 5.x work with it. With optional gossip, nodes compare broker
heartbeats, report divergence, and keep brokers that only one node has lost. Each node can serve health checks,
Prometheus metrics and its tables over HTTP.

%install
cp -a %{tree}/. %{buildroot}/

%files
/usr/bin/*
/usr/lib/systemd/system/*
%dir /etc/hearsay
%config(noreplace) /etc/hearsay/namesrv.properties
# Earlier packages had this file, so an upgrade would otherwise remove it.
%ghost %config(noreplace) %attr(0644, root, root) /etc/hearsay/cluster.yaml
/usr/share/bash-completion/completions/hearsay
/usr/share/fish/vendor_completions.d/hearsay.fish
/usr/share/zsh/site-functions/_hearsay
/usr/share/hearsay
%doc /usr/share/doc/hearsay
%doc /usr/share/man/man*/*

# $1 is how many versions there will be then: 1 at the first installation, 2 at an upgrade, 0 at the end.
%pre
getent group hearsay >/dev/null || groupadd --system hearsay
getent passwd hearsay >/dev/null ||
    useradd --system --gid hearsay --home-dir /var/lib/hearsay --no-create-home --shell /sbin/nologin hearsay

# Nothing starts by itself, since which node this machine is stands in no file yet.
%post
install -d -o hearsay -g hearsay -m 0750 /var/lib/hearsay
# `hearsay init` names the data directories data/NODE, relative to cluster.yaml.
[ -e /etc/hearsay/data ] || ln -sfn /var/lib/hearsay /etc/hearsay/data
if [ -d /run/systemd/system ]; then systemctl daemon-reload || :; fi

%preun
if [ "$1" = 0 ] && [ -d /run/systemd/system ]; then
    systemctl stop hearsay-doctor.timer hearsay-doctor.service hearsay.service 'hearsay@*.service' || :
fi

# What runs goes on with the new program after an upgrade.
%postun
if [ -d /run/systemd/system ]; then
    systemctl daemon-reload || :
    if [ "$1" != 0 ]; then
        # A node that waits for DNS is activating, and must not block the upgrade. Its restart goes on after the timeout.
        systemctl list-units --plain --no-legend --state=active,activating hearsay.service 'hearsay@*.service' | while read -r unit _; do
            timeout 60 systemctl restart "$unit" || echo "hearsay: $unit has not started; run: systemctl status $unit" >&2
        done
    fi
fi
