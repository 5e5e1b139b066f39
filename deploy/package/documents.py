#!/usr/bin/env python3
"""Copies README.md, and the documents that it links to, into a package, so that their links work there too.

  documents.py ROOT SHARE    copies into SHARE/doc/hearsay; files of SHARE/hearsay become symbolic links
  documents.py SHARE         prints the broken links, and exits with 1 if there are any

Source code, scripts and their data stay out of the package. A link to such a file becomes text that names its path.
"""

import os
import re
import shutil
import sys
from collections.abc import Iterator
from pathlib import Path

LINK = re.compile(r"\]\(([^)#\s]+)[^)]*\)|src(?:set)?=\"([^\"]+)\"")
LINK_WITH_TEXT = re.compile(r"\[([^\[\]]*)\]\(([^)#\s:]+)(?:#[^)]*)?\)")
# What a package has for programs, too: its place in the repository, and in SHARE/hearsay.
SHARED = {
    "cluster.yaml": "demonstration.yaml",
    "bench/experiments": "experiments",
    "bench/workloads": "workloads",
    "deploy/compose/compose.yaml": "compose.yaml",
    "deploy/kubernetes": "kubernetes",
    "deploy/monitoring": "monitoring",
}
# Besides Markdown pages, a package has only linked files from these places.
SHIPPED = ["LICENSE", "docs", "bench/results", *SHARED]


def is_within(path: str, place: str) -> bool:
    return (path + "/").startswith(place + "/")


def is_shipped(path: str) -> bool:
    return path.endswith(".md") or any(is_within(path, place) for place in SHIPPED)


def resolve(page: str, link: str) -> str:
    """Returns the target of a page's link as a path from the root."""
    return os.path.normpath(os.path.join(os.path.dirname(page), link))


def links(page: str, text: str) -> list[str]:
    """Returns the files and directories that a page links to."""
    found = [one or other for one, other in LINK.findall(text)]
    return [resolve(page, link) for link in found if ":" not in link]


def packaged_text(page: str, text: str) -> str:
    """Replaces the links to files that are not shipped."""

    def replace(link: re.Match[str]) -> str:
        target = resolve(page, link[2])
        return link[0] if is_shipped(target) else f"{link[1]} (`{target}` in the repository)"

    return LINK_WITH_TEXT.sub(replace, text)


def install(root: str, share: str) -> None:
    documents = os.path.join(share, "doc", "hearsay")
    waiting, seen = ["README.md"], set()
    while waiting:
        path = waiting.pop()
        if path in seen:
            continue
        seen.add(path)
        place = next((place for place in SHARED if is_within(path, place)), None)
        source, target = Path(root, path), Path(documents, place or path)
        target.parent.mkdir(parents=True, exist_ok=True)
        if place is not None:
            if not target.is_symlink():
                target.symlink_to(os.path.relpath(Path(share, "hearsay", SHARED[place]), target.parent))
        elif source.is_dir():
            waiting += [os.path.join(path, name) for name in os.listdir(source)]
        elif path.endswith(".md"):
            text = packaged_text(path, source.read_text(encoding="utf-8"))
            target.write_text(text, encoding="utf-8")
            waiting += links(path, text)
        else:
            shutil.copyfile(source, target)


def broken_links(share: str) -> Iterator[str]:
    documents = os.path.join(share, "doc", "hearsay")
    for directory, _, names in os.walk(documents, followlinks=True):
        for name in sorted(name for name in names if name.endswith(".md")):
            page = os.path.relpath(os.path.join(directory, name), documents)
            for target in links(page, Path(documents, page).read_text(encoding="utf-8")):
                if not Path(documents, target).exists():
                    yield f"{page} leads to {target}, which is not there"


if __name__ == "__main__":
    if len(sys.argv) == 3:
        install(*sys.argv[1:])
    elif len(sys.argv) == 2:
        faults = list(broken_links(sys.argv[1]))
        print("\n".join(faults) or "all links work")
        sys.exit(1 if faults else 0)
    else:
        sys.exit(__doc__)
