"""A cluster in a child process, `actorlog exec --fixture`, and the calls of its HTTP API."""

import errno
import json
import os
import shutil
import subprocess
import sys
import tempfile
from collections.abc import Iterator, Mapping
from contextlib import ExitStack, closing, contextmanager
from dataclasses import dataclass
from http.client import HTTPConnection, HTTPException
from typing import Any, final
from urllib.parse import urlencode, urlsplit

from actorlog.command import command_line

# Longer than the cluster's own limits, whose errors say more.
_REQUEST_SECONDS = 120
_STOP_SECONDS = 30
_LOG_BYTES_MAX = 64 * 1024


class ActorlogError(Exception):
    """The cluster did not start, did not respond, or refused a request."""

    def __init__(self, message: str, code: str | None = None) -> None:
        super().__init__(message)
        self.code = code
        """The cluster's name for the error, such as `UNKNOWN_TARGET`."""


@dataclass(frozen=True)
class Fault:
    """A fault that was injected."""

    id: str
    target: Any
    """What it acts on, with roles resolved: `broker-2` for `leader of orders-0`."""
    _cluster: Cluster

    @property
    def fired(self) -> int:
        """How often it has acted so far."""
        return int(self._cluster.request("GET", f"/v1/faults/{self.id}")["fired"])


@final
class Cluster:
    """Starts a cluster with the flags of `actorlog exec`. It ends with `close`, or with this process."""

    env: dict[str, str]
    """`KAFKA_BROKERS` and the other variables that `actorlog exec` gives to its command."""

    def __init__(self, *args: str, cwd: str | os.PathLike[str] | None = None) -> None:
        with ExitStack() as stack:
            # A file, because the cluster would block on a pipe that nobody reads. Two handles have two positions.
            folder = stack.enter_context(tempfile.TemporaryDirectory(prefix="actorlog-"))
            path = os.path.join(folder, "log")
            with open(path, "wb") as log:
                self._log = stack.enter_context(open(path, "rb"))
                self._process = subprocess.Popen(
                    command_line("exec", "--fixture", "--broker-warnings", *args),
                    cwd=cwd,
                    stdin=subprocess.PIPE,
                    stdout=subprocess.PIPE,
                    stderr=log,
                    # After Ctrl-C, the teardown of the tests still needs the cluster.
                    start_new_session=True,
                )
            stack.enter_context(self._process)
            stack.callback(self._stop)
            if sys.platform != "win32":
                # Nothing is left if this process is killed.
                os.remove(path)
                os.rmdir(folder)
            assert self._process.stdout is not None
            line = self._process.stdout.readline()
            if not line.startswith(b"{"):
                raise ActorlogError(f"actorlog did not start:\n{self.read_log()}{line.decode(errors='replace')}")
            self.env = json.loads(line)
            self._resources = stack.pop_all()

    @property
    def bootstrap_servers(self) -> str:
        """The brokers' addresses, separated by commas."""
        return self.env["KAFKA_BROKERS"]

    @property
    def schema_registry_url(self) -> str:
        """The address of the schema registry."""
        if "SCHEMA_REGISTRY_URL" not in self.env:
            raise ActorlogError("the cluster was started without --schema-registry")
        return self.env["SCHEMA_REGISTRY_URL"]

    def reset(self) -> None:
        """Heals all faults, and deletes all topics, groups and schemas."""
        self.request("POST", "/v1/reset", {})

    def mark(self) -> None:
        """Begins the facts and the history of a test, as `reset` does too."""
        self.request("POST", "/v1/mark", {})

    def facts(self) -> str:
        """What clients have done since the last mark or reset that may explain a failure, one fact a line."""
        return str(self.request("GET", "/v1/facts?format=text"))

    def history(
        self, *, tail: int | None = None, topic: str | None = None, group: str | None = None, client: str | None = None
    ) -> str:
        """What the brokers have done for clients since the last mark or reset. `tail` keeps only the last lines."""
        query = urlencode(_given(format="text", tail=tail, topic=topic, group=group, client=client))
        return str(self.request("GET", f"/v1/history?{query}"))

    def create_topic(
        self,
        name: str,
        partitions: int | None = None,
        replicas: int | None = None,
        config: Mapping[str, str | int | float | bool] | None = None,
    ) -> None:
        """Returns when every broker knows the topic. What is left out is the brokers' default."""
        settings = None if config is None else dict(config)
        self.request("POST", "/v1/topics", _given(name=name, partitions=partitions, replicas=replicas, config=settings))

    @contextmanager
    def fault(
        self, kind: str, target: int | str | Mapping[str, Any] | None = None, *, times: int | None = None, **params: Any
    ) -> Iterator[Fault]:
        """Injects a fault for a `with` block, and heals it afterwards. `actorlog chaos faults` lists the kinds."""
        target = f"broker-{target}" if isinstance(target, int) else target
        made = self.request("POST", "/v1/faults", _given(kind=kind, target=target, times=times, params=params))
        try:
            yield Fault(made["id"], made.get("target"), self)
        finally:
            self.request("DELETE", f"/v1/faults/{made['id']}")

    def run(self, *command: str, check: bool = True, **options: Any) -> subprocess.CompletedProcess[Any]:
        """Runs a command as `actorlog exec` does, with `env` and Kafka's scripts. The options are `subprocess.run`'s."""
        env = {**options.pop("env", os.environ), **self.env}
        # The name would win over the addresses.
        env.pop("ACTORLOG_NAME", None)
        with tempfile.TemporaryDirectory(prefix="actorlog-scripts-") as folder:
            subprocess.run(command_line("generate", "kafka-scripts", folder), check=True)
            env["PATH"] = env.get("PATH", os.defpath) + os.pathsep + folder
            try:
                return subprocess.run(command, env=env, check=check, **options)
            except PermissionError as error:
                # A folder of PATH that cannot be searched gives this error also for a missing program.
                program = os.fspath(command[0])
                is_searched = error.filename == command[0] and not os.path.dirname(program)
                if is_searched and shutil.which(program, os.F_OK, env["PATH"]) is None:
                    raise FileNotFoundError(errno.ENOENT, os.strerror(errno.ENOENT), program) from error
                raise

    def request(self, method: str, path: str, body: Mapping[str, Any] | None = None) -> Any:
        """Calls a route of the HTTP API, and returns its JSON, or its text if it has no JSON."""
        __tracebackhide__ = True
        headers = {"Authorization": f"Bearer {self.env['ACTORLOG_TOKEN']}", "Content-Type": "application/json"}
        address = urlsplit(self.env["ACTORLOG_URL"]).netloc
        try:
            with closing(HTTPConnection(address, timeout=_REQUEST_SECONDS)) as connection:
                connection.request(method, path, None if body is None else json.dumps(body), headers)
                response = connection.getresponse()
                text = response.read().decode(errors="replace")
        except (OSError, HTTPException) as error:
            status = self._process.poll()
            why = str(error) if status is None else f"the cluster has ended with status {status}"
            raise ActorlogError(f"no response to {method} {path}: {why}") from error
        is_json = response.headers.get_content_type() == "application/json"
        result = json.loads(text) if is_json else text
        if response.status >= 400:
            if not isinstance(result, dict):
                raise ActorlogError(f"{method} {path} has status {response.status}: {text}")
            message = f"{result['error'].rstrip('.')}; {result['hint']}" if result.get("hint") else result["error"]
            raise ActorlogError(message, result.get("code"))
        return result

    def read_log(self) -> str:
        """What the command and its brokers have warned of since the last call: at most the last 64 KiB."""
        skipped = max(0, os.fstat(self._log.fileno()).st_size - self._log.tell() - _LOG_BYTES_MAX)
        self._log.seek(skipped, os.SEEK_CUR)
        text = self._log.read(_LOG_BYTES_MAX).decode(errors="replace")
        return f"({skipped} earlier bytes are left out)\n{text}" if skipped else text

    def close(self) -> None:
        """Stops the cluster, and waits for its end."""
        self._resources.close()

    def __enter__(self) -> Cluster:
        return self

    def __exit__(self, *_: object) -> None:
        self.close()

    def __repr__(self) -> str:
        return f"<actorlog.Cluster {self.bootstrap_servers}>"

    def _stop(self) -> None:
        assert self._process.stdin is not None
        self._process.stdin.close()
        if sys.platform != "win32":
            # A forked child of this process may still hold the pipe open.
            self._process.terminate()
        try:
            self._process.wait(_STOP_SECONDS)
        except subprocess.TimeoutExpired:
            self._process.kill()
            raise ActorlogError(f"the cluster did not stop within {_STOP_SECONDS} s, and was killed") from None


def _given(**fields: Any) -> dict[str, Any]:
    return {name: value for name, value in fields.items() if value is not None}
