"""A copy of the package that holds the simulator and little else, to be changed and built with optimisation."""

import json
import os
import shutil
import subprocess
import threading
from collections.abc import Mapping, Sequence
from pathlib import Path

ROOT = Path(__file__).resolve().parents[2]
TOOLCHAIN = Path(shutil.which("swiftc") or "swiftc").resolve().parents[1]
CORES = ["NameServerCore", "GossipCore", "FailureDetector"]
COPIED = ["Sources", "Tests", "scripts/mutants/planted.json"]
# Files that only the copy has, each with its origin.
ADDED = {
    "Sources/sweep/main.swift": "scripts/mutants/Sweep.swift",
    "Sources/sweep/PlantedBugRun.swift": "Tests/Verification/SimulatorTests/PlantedBugRun.swift",
    "Sources/sweep/WrittenRuns.swift": "Tests/Verification/SimulatorTests/WrittenRuns.swift",
    "Sources/Protocol/Basics/Mutant.swift": "scripts/mutants/Mutant.swift",
}
# Behind Package.swift: keeps what the named targets need.
PRUNING = """
package.targets.append(
    .executableTarget(name: "sweep", dependencies: ["Basics", "Remoting", "GossipCore", "NameServerNode", "Simulator"]))
var needed = Set(%s)
for _ in package.targets {
    for target in package.targets where needed.contains(target.name) {
        for case .byNameItem(let name, _) in target.dependencies { needed.insert(name) }
    }
}
package.targets.removeAll { !needed.contains($0.name) }
package.products = []
"""


class Workshop:
    def __init__(
        self,
        name: str,
        targets: Sequence[str] = ("sweep",),
        manifest: str = "",
        without: Sequence[str] = (),
        changed: Mapping[Path, str] | None = None,
    ) -> None:
        """Copies the sources, except the directories `without`, and with the files `changed` in place of their own.

        Only `targets` and what they need are built. `manifest` is added to Package.swift.
        """
        self.folder = ROOT / f".build-{name}"
        self.tree = self.folder / "tree"
        self.products = self.tree / ".build/release"
        listed = subprocess.check_output(["git", "ls-files", "-co", "--exclude-standard", *COPIED], cwd=ROOT, text=True)
        files = {name: (ROOT / name).read_bytes() for name in sorted(listed.splitlines()) if (ROOT / name).is_file()}
        files |= {name: (ROOT / origin).read_bytes() for name, origin in ADDED.items()}
        files |= {str(path): text.encode() for path, text in (changed or {}).items()}
        package = (ROOT / "Package.swift").read_text()
        files["Package.swift"] = (package + PRUNING % json.dumps(targets) + manifest).encode()
        for old in [*self.tree.glob("Sources/**/*.swift"), *self.tree.glob("Tests/**/*.swift")]:
            if str(old.relative_to(self.tree)) not in files:
                old.unlink()
        for name, content in files.items():
            if not name.startswith(tuple(without)):
                self.put(name, content)

    def put(self, name: str, content: bytes) -> None:
        """An unchanged file keeps its time, so that builds stay short."""
        path = self.tree / name
        if not path.is_file() or path.read_bytes() != content:
            path.parent.mkdir(parents=True, exist_ok=True)
            path.write_bytes(content)

    def build(self, *options: str) -> str | None:
        """The compiler's output if it fails, else None."""
        command = [
            "swift",
            "build",
            "--build-system",
            "native",
            "-c",
            "release",
            "-debug-info-format",
            "none",
            *options,
        ]
        result = subprocess.run(command, cwd=self.tree, stdout=subprocess.PIPE, stderr=subprocess.STDOUT, text=True)
        return result.stdout if result.returncode else None

    def test_program(self) -> str:
        """The name of the program that contains the tests."""
        return next(self.products.glob("*PackageTests.xctest")).name

    def run(self, program: str, *arguments: object, patience: float = 86_400, **environment: str) -> str | None:
        """The first failure that a program reports, which is ended then; None if it has none."""
        with subprocess.Popen(
            [str(self.products / program), *map(str, arguments)],
            cwd=self.tree,
            text=True,
            errors="replace",
            env={**os.environ, "SWIFT_BACKTRACE": "enable=no", "NO_COLOR": "1", **environment},
            stdout=subprocess.PIPE,
            stderr=subprocess.STDOUT,
        ) as process:
            timer = threading.Timer(patience, process.kill)
            timer.start()
            complaint = next((line[2:].strip() for line in process.stdout or [] if line.startswith("✘")), None)
            timer.cancel()
            if complaint:
                process.kill()
        return complaint or {0: None, -9: "hangs"}.get(process.returncode, "crashes")
