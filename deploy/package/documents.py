#!/usr/bin/env python3
"""Puts README.md, and every file that it leads to, into a package, so that links work there as they do in the repository.

  documents.py ROOT SHARE    into SHARE/doc/hearsay, under the same names; what is in SHARE/hearsay is linked to instead
  documents.py SHARE         looks for links that lead nowhere; names them, and ends with status 1
"""

import os
import re
import shutil
import sys

LINK = re.compile(r"\]\(([^)#\s]+)[^)]*\)|src(?:set)?=\"([^\"]+)\"")
# What a package has for programs, too: its place in the repository, and in SHARE/hearsay.
SHARED = {
    "cluster.yaml": "demonstration.yaml",
    "bench/experiments": "experiments",
    "bench/workloads": "workloads",
    "deploy/compose/compose.yaml": "compose.yaml",
    "deploy/kubernetes": "kubernetes",
    "deploy/monitoring": "monitoring",
}


def main(root, share):
    documents = os.path.join(share, "doc", "hearsay")
    waiting, seen = ["README.md"], set()
    while waiting:
        path = waiting.pop()
        if path in seen:
            continue
        seen.add(path)
        if path.endswith(".md"):
            waiting += links(root, path)
        place = next((place for place in SHARED if (path + "/").startswith(place + "/")), None)
        target = os.path.join(documents, place or path)
        os.makedirs(os.path.dirname(target), exist_ok=True)
        if place is None and os.path.isdir(os.path.join(root, path)):
            shutil.copytree(os.path.join(root, path), target, copy_function=shutil.copyfile, dirs_exist_ok=True)
        elif place is None:
            shutil.copyfile(os.path.join(root, path), target)
        elif not os.path.lexists(target):
            shared = os.path.join(share, "hearsay", SHARED[place])
            os.symlink(os.path.relpath(shared, os.path.dirname(target)), target)


def links(root, path):
    """The files and folders that a page leads to, from the root."""
    with open(os.path.join(root, path), encoding="utf-8") as file:
        found = [one or other for one, other in LINK.findall(file.read())]
    return [os.path.normpath(os.path.join(os.path.dirname(path), one)) for one in found if ":" not in one]


def lost(share):
    """Every link of an installed page that leads nowhere."""
    documents = os.path.join(share, "doc", "hearsay")
    for folder, _, names in os.walk(documents, followlinks=True):
        for name in sorted(names):
            path = os.path.relpath(os.path.join(folder, name), documents)
            for target in links(documents, path) if name.endswith(".md") else []:
                if not os.path.exists(os.path.join(documents, target)):
                    yield "%s leads to %s, which is not there" % (path, target)


if __name__ == "__main__":
    if len(sys.argv) == 3:
        main(*sys.argv[1:])
    elif len(sys.argv) == 2:
        faults = list(lost(sys.argv[1]))
        print("\n".join(faults) or "all links work")
        sys.exit(1 if faults else 0)
    else:
        sys.exit(__doc__)
