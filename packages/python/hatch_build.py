"""Adds Node, the npm package's bundle, and the packages that it loads to the wheel."""

import json
import shutil
import subprocess
from pathlib import Path
from tempfile import TemporaryDirectory
from typing import Any

from hatchling.builders.hooks.plugin.interface import BuildHookInterface


class BundleHook(BuildHookInterface):  # type: ignore[type-arg]
    def initialize(self, version: str, build_data: dict[str, Any]) -> None:
        node = shutil.which("node")
        if node is None:
            raise RuntimeError("building the wheel needs Node on the PATH; installing it does not")
        script = Path(self.root, "../../.ci/wheel-contents.mjs").resolve()
        self._work = TemporaryDirectory(prefix="actorlog-wheel-")
        output = subprocess.run([node, script, self._work.name], stdout=subprocess.PIPE, check=True).stdout
        # On a fresh checkout, the output of npm and the compiler comes first.
        contents = json.loads(output.splitlines()[-1])
        build_data["tag"] = f"py3-none-{contents['platform']}"
        build_data["pure_python"] = False
        for source, target in contents["files"].items():
            build_data["force_include"][source] = f"actorlog/node/{target}"

    def finalize(self, version: str, build_data: dict[str, Any], artifact_path: str) -> None:
        self._work.cleanup()
