"""The `actorlog` command: the bundled program, run by the Node that the wheel carries."""

import os
import signal
import subprocess
import sys
from pathlib import Path
from typing import NoReturn


def command_line(*args: str) -> list[str]:
    """The words that run `actorlog ARGS`. On musl, `bin/node` is a script that runs the Node on the PATH."""
    folder = Path(__file__).parent / "node"
    node = folder / ("bin/node.exe" if sys.platform == "win32" else "bin/node")
    return [str(node), str(folder / "bundle/actorlog-cli.js"), *args]


def main() -> NoReturn:
    words = command_line(*sys.argv[1:])
    if sys.platform == "win32":
        # Windows cannot replace a process. Its console sends Ctrl-C to Node too, which decides when to end.
        signal.signal(signal.SIGINT, lambda *_: None)
        sys.exit(subprocess.call(words))
    os.execv(words[0], words)
