"""Tells `actorlog exec` when each test begins and ends, in the file that it names.

These hooks run only in the process of a test, so under xdist the times are the worker's.
"""

import json
import os
import sys
from collections.abc import Callable, Generator
from typing import Any

import pytest

VARIABLE = "ACTORLOG_SPANS"
_NAME_LENGTH_MAX = 1000
_ID = pytest.StashKey[str]()
_RESULT = pytest.StashKey[str]()


class SpanWriter:
    """A plug-in. It raises nothing, because it must not change a run."""

    def __init__(self, path: str, now_ms: Callable[[], int]) -> None:
        self._now_ms = now_ms
        # Process ids repeat, and containers share them.
        self._prefix = os.urandom(6).hex()
        self._count = 0
        # The ids of failed attempts by node id, for plug-ins that run a test again.
        self._failed: dict[str, str] = {}
        # A test may replace these.
        self._write, self._dumps = os.write, json.dumps
        self._descriptor: int | None = None
        try:
            self._descriptor = _open_to_append(path)
        except OSError as error:
            self._give_up(error)

    @pytest.hookimpl(hookwrapper=True, tryfirst=True)
    def pytest_make_collect_report(self, collector: pytest.Collector) -> Generator[None, Any]:
        began = self._now_ms()
        outcome = yield
        if outcome.excinfo is None and outcome.get_result().failed:
            self._end(self._begin(collector.nodeid or collector.name, began), "failed", suite=True)

    @pytest.hookimpl(hookwrapper=True, tryfirst=True)
    def pytest_runtest_setup(self, item: pytest.Item) -> Generator[None, Any]:
        item.stash[_ID] = self._begin(item.nodeid, self._now_ms())
        item.stash[_RESULT] = "passed"
        yield

    # As the outermost wrapper, it sees what xfail has made of a report.
    @pytest.hookimpl(hookwrapper=True, tryfirst=True)
    def pytest_runtest_makereport(self, item: pytest.Item) -> Generator[None, Any]:
        outcome = yield
        if outcome.excinfo is not None or _ID not in item.stash:
            return
        report: pytest.TestReport = outcome.get_result()
        if report.failed or (report.skipped and item.stash[_RESULT] == "passed"):
            item.stash[_RESULT] = report.outcome
        if report.when != "teardown":
            return
        self._end(item.stash[_ID], item.stash[_RESULT], retryOf=self._failed.pop(item.nodeid, None))
        if item.stash[_RESULT] == "failed":
            self._failed[item.nodeid] = item.stash[_ID]

    def pytest_unconfigure(self) -> None:
        if self._descriptor is not None:
            os.close(self._descriptor)

    def _begin(self, name: str, time: int) -> str:
        self._count += 1
        attempt = f"{self._prefix}-{self._count}"
        self._append({"event": "begin", "id": attempt, "time": time, "name": name[:_NAME_LENGTH_MAX]})
        return attempt

    def _end(self, attempt: str, result: str, **fields: object) -> None:
        # The clock rounds down.
        self._append({"event": "end", "id": attempt, "time": self._now_ms() + 1, "result": result, **fields})

    def _append(self, line: dict[str, object]) -> None:
        """With one write for each line, the lines of several processes do not mix."""
        if self._descriptor is None:
            return
        try:
            self._write(self._descriptor, f"{self._dumps(line)}\n".encode())
        except OSError as error:
            self._give_up(error)

    def _give_up(self, error: OSError) -> None:
        self._descriptor = None
        print(f"actorlog cannot note the times of tests: {error}", file=sys.stderr)


def _open_to_append(path: str) -> int:
    if sys.platform == "win32":
        import _winapi
        import msvcrt

        # There O_APPEND is a seek and then a write, between which another worker may write.
        append_and_synchronize, share_all, open_always = 0x100004, 7, 4
        handle = _winapi.CreateFile(path, append_and_synchronize, share_all, 0, open_always, 0, 0)
        return msvcrt.open_osfhandle(handle, os.O_NOINHERIT)
    return os.open(path, os.O_WRONLY | os.O_APPEND | os.O_CREAT, 0o600)
