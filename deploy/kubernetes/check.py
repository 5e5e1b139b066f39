#!/usr/bin/env python3
"""Checks hearsay.yaml: against Kubernetes' published schemas (PyPI: kubernetes-validate), against itself, and with Hearsay.

  check.py HEARSAY [FILE]          HEARSAY is the program; prints every fault, or one line
  check.py HEARSAY --chart HELM    what the program HELM makes of the chart, with its own values (then it must be hearsay.yaml) and others
  check.py HEARSAY --usage HELM    the chart as a dependency, with the values of earlier charts, and with objects that exist
"""

import base64
import json
import os
import pathlib
import re
import shutil
import subprocess
import sys
import tempfile

import kubernetes_validate
import yaml

# The oldest version of Kubernetes that is checked against, and the newest that the schemas are there for.
OLDEST = "1.27"
# The chart is rendered for this namespace. hearsay.yaml is for any, so its names have none.
NAMESPACE = "mq"
HERE = os.path.dirname(os.path.abspath(__file__))


# What else people set in the chart. The release is called "hearsay", or as its first word says.
CHOICES = [
    ["hearsay"],
    ["mq", "replicas=5", "image.repository=registry.example/hearsay", "image.pullPolicy=Always"],
    ["hearsay", "replicas=2", "configuration.gossip.mode=replicate", "configuration.nameserver.shutdownWaitTimeSeconds=60"],
    ["hearsay", "storage.className=fast", "storage.size=2Gi", "nodeSelector.disk=ssd", "imagePullSecrets[0].name=registry",
     "tolerations[0].operator=Exists", "resources.limits.memory=1Gi", "gossipSecret=other", "storage.whenScaled=Delete",
     "configuration.probes.advertisedNetworks={10.244.0.0/16,fd00::/64}"],
    ["hearsay", "configuration.gossip.mode=false", "antiAffinity=soft", "service.type=NodePort", "extraEnv[0].name=HEARSAY_LOG_LEVEL",
     "extraEnv[0].value=debug", "serviceMonitor.enabled=true", "serviceMonitor.labels.release=prometheus", "prometheusRule.enabled=true"],
    ["hearsay", "service.type=LoadBalancer"],
    ["hearsay", "configuration.views[0].name=outside", "configuration.views[0].port=19876", "viewService.nodePorts.outside=30876",
     "configuration.views[0].default=k8s.example.com:{port}", "configuration.views[1].name=other",
     "configuration.views[1].portOffset=100", "configuration.views[1].addresses.a:0=example.com:1"],
]

# The release "mq": existing Secrets with the release that owns each, gossipSecret, the mounted Secret, and the rendered key.
SECRETS = [
    ({}, None, "mq-gossip", "new"),
    ({}, "mine", "mine", None),
    ({}, "mq-gossip", "mq-gossip", None),
    ({"mq-gossip": "mq"}, None, "mq-gossip", "same"),
    ({"mq-gossip": "mq"}, "mq-gossip", "mq-gossip", "same"),
    ({"mq-gossip": "mq"}, "mine", "mine", "same"),
    ({"mq-gossip": "mq", "hearsay-gossip": ""}, None, "mq-gossip", "same"),
    ({"mq-gossip": ""}, None, "mq-gossip", None),
    ({"hearsay-gossip": ""}, None, "hearsay-gossip", None),
    ({"hearsay-gossip": "hearsay"}, None, "mq-gossip", "new"),
]

# Replicas, the version of Kubernetes, the readiness probe's initialDelaySeconds, and minReadySeconds.
PAUSES = [
    (1, "1.33.9", None, None),
    (1, "1.34.0", None, None),
    (2, "v1.33.9-gke.100", 35, None),
    (3, "v1.34.0-eks-abc", 35, None),
]

# Existing ConfigMaps: the name, the release that owns it, its file, and whether the release "mq" must keep it.
CONFIG_MAPS = [
    ("mq", "mq", "cluster.yaml", True),
    ("mq-0123456789", "mq", "cluster.yaml", True),
    ("mq-aaaaaaaaaa", "other", "cluster.yaml", False),
    ("mq-bbbbbbbbbb", "", "cluster.yaml", False),
    ("mq-cccccccccc", "mq", "broker.conf", False),
    ("mq-east-0123456789", "mq", "cluster.yaml", False),
]


def main(program, path):
    with open(path, encoding="utf-8") as file:
        documents = read(file)
    return tell({path: faults(documents, program)}, "%d resources" % len(documents))


def check_chart(program, helm):
    found = {}
    for release, *values in CHOICES:
        command = [helm, "template", release, os.path.join(HERE, "chart"), "--namespace", NAMESPACE, "--kube-version", OLDEST]
        for value in values:
            command += ["--set", value]
        answer = subprocess.run(command, capture_output=True, text=True)
        name = "chart with %s" % (" ".join(values) or "its own values")
        found[name] = faults(read(answer.stdout), program) if answer.returncode == 0 else [answer.stderr]
        found[name] = found[name] or list(hook_faults(read(answer.stdout)))
        if not values and not found[name]:
            found[name] = differences(read(answer.stdout))
    return tell(found, "the chart in %d ways" % len(CHOICES))


def check_usage(program, helm):
    found = []
    for check in dependency_faults, reuse_faults, secret_faults, pause_faults, change_faults, history_faults, volume_faults:
        with tempfile.TemporaryDirectory() as directory:
            chart = shutil.copytree(os.path.join(HERE, "chart"), pathlib.Path(directory, "charts", "hearsay"))
            found += check(program, helm, chart)
    print("\n".join(found) or "the chart works as a dependency, with earlier values and with existing objects")
    return 1 if found else 0


def render(helm, chart, release, *values, version=OLDEST):
    command = [helm, "template", release, chart, "--namespace", NAMESPACE, "--kube-version", version]
    command += ["--set=" + value for value in values]
    return read(subprocess.run(command, check=True, stdout=subprocess.PIPE, text=True).stdout)


def dependency_faults(program, helm, chart):
    parent = chart.parent.parent
    (parent / "Chart.yaml").write_text(
        "{apiVersion: v2, name: shop, version: 1.0.0, dependencies: [{name: hearsay, version: '*', alias: ns, condition: ns.enabled}]}")
    if render(helm, parent, "shop", "ns.enabled=false"):
        yield "a disabled dependency has objects"
    yield from faults_in(render(helm, parent, "shop", "ns.enabled=true", "global.region=east"), program)
    yield from differences(render(helm, parent, "shop", "ns.fullnameOverride=hearsay"))


def reuse_faults(_, helm, chart):
    """With the defaults of an earlier chart, the objects must be the same as with today's, but for the request for memory.

    Helm keeps each earlier default, and a template cannot distinguish it from an operator's value. deploy/README.md has the step.
    """
    choices = CHOICES + [["hearsay", "configuration.views[0].name=outside", "configuration.views[0].port=19876"]]
    # Chart 0.1.0 had another default for the Secret.
    choices = [choice + ["gossipSecret=mine"] for choice in choices]
    expected = [comparable(render(helm, chart, *choice, "resources.requests.memory=64Mi")) for choice in choices]
    for values in sorted(pathlib.Path(HERE, "earlier").iterdir()):
        shutil.copy(values, chart / "values.yaml")
        for choice, objects in zip(choices, expected):
            if comparable(render(helm, chart, *choice)) != objects:
                yield "--reuse-values from %s gives other objects with %s" % (values.stem, choice)


def secret_faults(_, helm, chart):
    """`lookup` needs an API server, so this copy of the chart reads the existing Secrets from a file."""
    for template in (chart / "templates").iterdir():
        template.write_text(re.sub(r'lookup "v1" "Secret" \.Release\.Namespace (\S+)',
                                   r'dig \1 (dict) (.Files.Get "secrets.json" | fromJson)', template.read_text()))
    for existing, named, *expected in SECRETS:
        (chart / "secrets.json").write_text(json.dumps({
            name: {"metadata": {"annotations": {"meta.helm.sh/release-name": owner}} if owner else {}, "data": {"cluster.hex": "same"}}
            for name, owner in existing.items()}))
        kinds = {one["kind"]: one for one in render(helm, chart, "mq", "gossipSecret=" + (named or "null"))}
        (mounted,) = (one["secret"]["secretName"] for one in kinds["StatefulSet"]["spec"]["template"]["spec"]["volumes"] if "secret" in one)
        key = kinds["Secret"]["data"]["cluster.hex"] if "Secret" in kinds else None
        found = [mounted, key if key in (None, "same") else "new"]
        if found != expected:
            yield "with the Secrets %s and gossipSecret %s: %s, not %s" % (existing, named, found, expected)


def pause_faults(_, helm, chart):
    """Only a readiness delay paces evictions. With one replica it would just keep clients from a restarted pod."""
    for replicas, version, *expected in PAUSES:
        documents = render(helm, chart, "mq", f"replicas={replicas}", version=version)
        (spec,) = (one["spec"] for one in documents if one["kind"] == "StatefulSet")
        probe = spec["template"]["spec"]["containers"][0]["readinessProbe"]
        found = [probe.get("initialDelaySeconds"), spec.get("minReadySeconds")]
        if found != expected:
            yield f"{replicas} replicas on Kubernetes {version} have the delays {found}, not {expected}"


def change_faults(_, helm, chart):
    """The ConfigMap's name must change with its file, and only then."""
    before = only("ConfigMap", render(helm, chart, "mq"))["metadata"]
    if before["annotations"].get("helm.sh/resource-policy") != "keep":
        yield "Helm may delete the ConfigMap of running pods"
    for value, renames in ("configuration.log.levle=debug", True), ("replicas=4", True), ("image.tag=next", False):
        after = only("ConfigMap", render(helm, chart, "mq", value))["metadata"]
        if (after["name"] != before["name"]) != renames:
            yield f"with {value}, the ConfigMap {before['name']} becomes {after['name']}"


def history_faults(_, helm, chart):
    """The release's earlier ConfigMaps must stay in it, unchanged. This copy of the chart reads them from a file."""
    current = only("ConfigMap", render(helm, chart, "mq"))
    template = chart / "templates" / "configuration.yaml"
    template.write_text(template.read_text().replace('lookup "v1" "ConfigMap" .Release.Namespace ""', '.Files.Get "maps.json" | fromJson'))
    old = "nodes:\n  - {name: old}\n"
    (chart / "maps.json").write_text(json.dumps({"items": [
        {"metadata": {"name": name, "annotations": {"meta.helm.sh/release-name": owner} if owner else {}}, "data": {file: old}}
        for name, owner, file, _ in CONFIG_MAPS + [(current["metadata"]["name"], "mq", "cluster.yaml", True)]]}))
    expected = [(name, old) for name, _, _, kept in CONFIG_MAPS if kept] + [(current["metadata"]["name"], current["data"]["cluster.yaml"])]
    found = [(one["metadata"]["name"], one["data"]["cluster.yaml"]) for one in render(helm, chart, "mq") if one["kind"] == "ConfigMap"]
    if sorted(found) != sorted(expected):
        yield f"the release has the ConfigMaps {found}, not {expected}"


def volume_faults(_, helm, chart):
    """Kubernetes may delete volumes only if the operator asks for it, and never with the StatefulSet."""
    for values, expected in ([], None), (["storage.whenScaled=Delete"], {"whenScaled": "Delete", "whenDeleted": "Retain"}):
        found = only("StatefulSet", render(helm, chart, "mq", *values))["spec"].get("persistentVolumeClaimRetentionPolicy")
        if found != expected:
            yield f"with {values}, the policy for volumes is {found}, not {expected}"


def only(kind, documents):
    (found,) = (one for one in documents if one["kind"] == kind)
    return found


def tell(found, what):
    lines = ["%s: %s" % (name, fault) for name, faults in found.items() for fault in faults]
    print("\n".join(lines) or "%s good from Kubernetes %s to %s" % (what, OLDEST, kubernetes_validate.latest_version()))
    return 1 if lines else 0


def read(text):
    return [one for one in yaml.safe_load_all(text) if one]


def faults(documents, program):
    # What is no manifest has no parts to compare.
    return list(schema_faults(documents)) or list(faults_in(documents, program))


def differences(documents):
    """What the chart makes otherwise than hearsay.yaml has it."""
    with open(os.path.join(HERE, "hearsay.yaml"), encoding="utf-8") as file:
        shipped, made = comparable(read(file)), comparable(documents)
    return ["%s %s is another than in hearsay.yaml" % key for key in shipped.keys() | made.keys()
            if shipped.get(key) != made.get(key)]


def comparable(documents):
    """Without what only the chart has: the Secret, the test, the checksum in the ConfigMap's name, and a known namespace."""
    name = only("ConfigMap", documents)["metadata"]["name"]
    text = json.dumps(documents).replace(name, re.sub("-[0-9a-f]{10}$", "", name)).replace("$(POD_NAMESPACE)", NAMESPACE)
    parts = {(one["kind"], one["metadata"]["name"]): one for one in json.loads(text) if one["kind"] not in ("Secret", "Pod")}
    for (kind, _), one in parts.items():
        if kind == "ConfigMap":
            cluster = yaml.safe_load(one["data"]["cluster.yaml"].replace(".%s.svc:" % NAMESPACE, ":"))
            cluster["http"]["hosts"] = [host for host in cluster["http"]["hosts"] if "." not in host]
            one["data"]["cluster.yaml"] = cluster
            one["metadata"].pop("annotations", None)
        if kind == "StatefulSet":
            (container,) = one["spec"]["template"]["spec"]["containers"]
            container["env"] = [variable for variable in container["env"] if variable["name"] != "POD_NAMESPACE"]
    return parts


def schema_faults(documents):
    for version in [OLDEST, kubernetes_validate.latest_version()]:
        # The Prometheus Operator's kinds are not among Kubernetes' schemas.
        for one in (one for one in documents if not one.get("apiVersion", "").startswith("monitoring.coreos.com/")):
            try:
                kubernetes_validate.validate(one, version, strict=True)
            except kubernetes_validate.ValidationError as error:
                yield "%s of Kubernetes %s: %s" % (one.get("kind"), version, error.message)


def faults_in(documents, program):
    kinds = {}
    for one in documents:
        kinds.setdefault(one["kind"], []).append(one)
    (config,), (budget,), (stateful,) = (kinds[kind] for kind in ("ConfigMap", "PodDisruptionBudget", "StatefulSet"))
    services = {one["metadata"]["name"]: one["spec"] for one in kinds["Service"]}
    spec = stateful["spec"]
    pod = spec["template"]["spec"]
    (container,) = pod["containers"]
    yield from label_faults(spec, services, budget)
    yield from port_faults(container, services, spec)
    yield from node_faults(yaml.safe_load(config["data"]["cluster.yaml"]), stateful, container, services)
    yield from mount_faults(config, pod, container, spec)
    yield from program_faults(config, container, program)
    yield from name_faults(container, spec["serviceName"])
    yield from extra_faults(kinds, pod)


def name_faults(container, service):
    """The HTTP port must accept each name under which DNS finds a pod."""
    fields = {"metadata.name": "pod", "metadata.namespace": NAMESPACE}
    line = " ".join(container["args"])
    for one in container["env"]:
        line = line.replace(f"$({one['name']})", fields.get(one.get("valueFrom", {}).get("fieldRef", {}).get("fieldPath"), ""))
    for domain in "", f".{NAMESPACE}", f".{NAMESPACE}.svc", f".{NAMESPACE}.svc.cluster.local":
        if f"pod.{service}{domain}" not in re.findall(r"--http-host (\S+)", line):
            yield f"the console refuses the name pod.{service}{domain}"


def hook_faults(documents):
    """Of the pod of `helm test`."""
    test, nodes = only("Pod", documents), only("StatefulSet", documents)["spec"]
    pod = nodes["template"]["spec"]
    (container,), (node,) = test["spec"]["containers"], pod["containers"]
    if test["metadata"]["annotations"]["helm.sh/hook"] != "test" or container["args"] != ["status", "--config", argument(node, "--config")]:
        yield "helm test does not run hearsay status"
    if nodes["selector"]["matchLabels"].items() <= test["metadata"]["labels"].items():
        yield "the Services select the pod of helm test"
    if test["spec"]["volumes"] != pod["volumes"][:1] or container["volumeMounts"] != node["volumeMounts"][:1]:
        yield "helm test does not mount just the nodes' configuration"


def extra_faults(kinds, pod):
    """Of the resources that only the chart makes."""
    for secret in kinds.get("Secret", []):
        if not re.fullmatch(b"[0-9a-f]{64}", base64.b64decode(secret["data"]["cluster.hex"])):
            yield "the generated key is not 64 hexadecimal digits"
        if secret["metadata"]["name"] not in [one.get("secret", {}).get("secretName") for one in pod["volumes"]]:
            yield "the generated key is not mounted"
        if secret["metadata"].get("annotations", {}).get("helm.sh/resource-policy") != "keep":
            yield "Helm may delete the generated key"
    for monitor in kinds.get("ServiceMonitor", []):
        wanted = monitor["spec"]["selector"]["matchLabels"].items()
        if [one["spec"].get("clusterIP") for one in kinds["Service"] if wanted <= one["metadata"]["labels"].items()] != ["None"]:
            yield "the ServiceMonitor does not select just the headless Service"
    for rule in kinds.get("PrometheusRule", []):
        with open(os.path.join(HERE, "..", "monitoring", "hearsay.rules.yml"), encoding="utf-8") as file:
            if rule["spec"] != yaml.safe_load(file):
                yield "the PrometheusRule does not have the shipped rules"


def label_faults(spec, services, budget):
    labels = spec["template"]["metadata"]["labels"].items()
    terms = spec["template"]["spec"]["affinity"]["podAntiAffinity"]
    hard = terms.get("requiredDuringSchedulingIgnoredDuringExecution")
    apart = hard[0] if hard else terms["preferredDuringSchedulingIgnoredDuringExecution"][0]["podAffinityTerm"]
    if apart["topologyKey"] != "kubernetes.io/hostname":
        yield "nothing keeps the pods on different hosts"
    selectors = {"StatefulSet": spec["selector"]["matchLabels"],
                 "PodDisruptionBudget": budget["spec"]["selector"]["matchLabels"],
                 "anti-affinity": apart["labelSelector"]["matchLabels"],
                 **{"Service " + name: one["selector"] for name, one in services.items()}}
    for name, selector in selectors.items():
        if not selector.items() <= labels:
            yield "the selector of %s does not select the pods" % name
    if not 1 <= budget["spec"]["maxUnavailable"] < spec["replicas"]:
        yield "maxUnavailable leaves no node"


def port_faults(container, services, spec):
    ports = {one["name"]: one["containerPort"] for one in container["ports"]}
    for name, service in services.items():
        for port in service["ports"]:
            if ports.get(port["targetPort"]) != port["port"]:
                yield "port %s of Service %s is not the pod's" % (port["name"], name)
            if port["targetPort"] == "http" and service.get("type", "ClusterIP") != "ClusterIP":
                yield "Service %s publishes HTTP outside the cluster" % name
    for probe in ("livenessProbe", "readinessProbe"):
        if container[probe]["httpGet"]["port"] != "http":
            yield "%s does not ask the HTTP port" % probe
    if spec["template"]["metadata"]["annotations"]["prometheus.io/port"] != str(ports["http"]):
        yield "Prometheus is sent to another port"


def node_faults(cluster, stateful, container, services):
    spec = stateful["spec"]
    ports = {one["name"]: one["containerPort"] for one in container["ports"]}
    headless = services[spec["serviceName"]]
    if headless.get("clusterIP") != "None" or not headless.get("publishNotReadyAddresses"):
        yield "a pod that is not ready has no name, and no broker reaches it"
    pods = ["%s-%d" % (stateful["metadata"]["name"], number) for number in range(spec["replicas"])]
    if [one["name"] for one in cluster["nodes"]] != pods:
        yield "the nodes of cluster.yaml are not the pods %s" % ", ".join(pods)
    for one in cluster["nodes"]:
        if one["listen"].replace(".%s.svc:" % NAMESPACE, ":") != "%s.%s:%d" % (one["name"], spec["serviceName"], ports["namesrv"]):
            yield "node %s is not reached at %s" % (one["name"], one["listen"])
        if one["http"] != "0.0.0.0:%d" % ports["http"]:
            yield "node %s does not answer HTTP at the port http" % one["name"]
        if "gossip" in one or ports["gossip"] != ports["namesrv"] + 1:
            yield "node %s does not gossip at the port gossip" % one["name"]
    discovery = cluster.get("gossip", {}).get("discovery", "").replace(f".{NAMESPACE}.svc:", ":")
    if discovery != f"{spec['serviceName']}:{ports['gossip']}":
        yield "gossip.discovery is not the headless Service, so running nodes refuse a new pod"
    if argument(container, "--bind") != "0.0.0.0":
        yield "a pod listens at a name that may not lead to it yet"
    seconds = cluster.get("nameserver", {}).get("shutdownWaitTimeSeconds", 0)
    if spec["template"]["spec"]["terminationGracePeriodSeconds"] < seconds + 4:
        yield "pods are killed before they have ended"


def mount_faults(config, pod, container, spec):
    mounts = {one["name"]: one["mountPath"] for one in container["volumeMounts"]}
    volumes = {one["name"]: one for one in pod["volumes"]}
    claims = {one["metadata"]["name"] for one in spec["volumeClaimTemplates"]}
    if set(mounts) != set(volumes) | claims:
        yield "what is mounted is not what there is"
    if volumes["configuration"]["configMap"]["name"] != config["metadata"]["name"]:
        yield "another ConfigMap is mounted"
    if argument(container, "--config") != mounts["configuration"] + "/cluster.yaml":
        yield "--config is not where the ConfigMap is"
    cluster = yaml.safe_load(config["data"]["cluster.yaml"])
    for key in cluster["gossip"]["preSharedKeys"]:
        if os.path.dirname(key) != mounts["keys"]:
            yield "no Secret is mounted where %s should be" % key
    for node in cluster["nodes"]:
        if node["dataDirectory"] != mounts["data"]:
            yield "node %s writes where no volume is" % node["name"]


def program_faults(config, container, program):
    version = subprocess.run([program, "--version"], check=True, capture_output=True, text=True).stdout.strip()
    if container["image"].split("/")[-1] != version.replace(" ", ":"):
        yield "the image %s is not of %s" % (container["image"], version)
    with tempfile.TemporaryDirectory() as directory:
        path = os.path.join(directory, "cluster.yaml")
        with open(path, "w", encoding="utf-8") as file:
            file.write(config["data"]["cluster.yaml"])
        answer = subprocess.run([program, "check", path], capture_output=True, text=True)
        if answer.returncode != 0:
            yield answer.stdout + answer.stderr
    known = subprocess.run([program, "serve", "--help"], capture_output=True, text=True).stdout
    for word in container["args"]:
        if word.startswith("--") and word + " " not in known:
            yield "serve has no option %s" % word


def argument(container, name):
    words = container["args"]
    return words[words.index(name) + 1] if name in words else None


if __name__ == "__main__":
    if len(sys.argv) == 4 and sys.argv[2] == "--chart":
        sys.exit(check_chart(sys.argv[1], sys.argv[3]))
    if len(sys.argv) == 4 and sys.argv[2] == "--usage":
        sys.exit(check_usage(sys.argv[1], sys.argv[3]))
    if len(sys.argv) not in (2, 3):
        sys.exit(__doc__)
    sys.exit(main(sys.argv[1], sys.argv[2] if len(sys.argv) == 3 else os.path.join(HERE, "hearsay.yaml")))
