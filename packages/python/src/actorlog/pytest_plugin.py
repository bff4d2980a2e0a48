"""The fixtures `kafka` and `kafka_cluster`, and the marker `kafka_topic`. Under xdist each worker has its own cluster."""

import os
import time
from collections.abc import Generator, Iterator
from typing import Any
from warnings import warn

import pytest

from actorlog import _spans
from actorlog.cluster import ActorlogError, Cluster

_RUNNING = pytest.StashKey[Cluster]()
_WARNINGS = pytest.StashKey[str]()
_HAS_KAFKA = pytest.StashKey[bool]()
# Only a test that uses the cluster has this key. Its value says why the test has no mark, and is empty if it has one.
_MARK_FAILURE = pytest.StashKey[str]()
# The test whose fixtures are being set up.
_CURRENT = pytest.StashKey[pytest.Item]()
# By the name of a fixture that tests share: the test for which it was last set up, and when that began and ended.
_SET_UPS = pytest.StashKey[dict[str, tuple[pytest.Item, int, int]]]()
# In a tuple, where libraries that freeze the time do not replace the function.
_CLOCK = (time.perf_counter, time.time() - time.perf_counter())
# Facts must not change a run, whatever a test has put in the place of sockets.
_ANY_FAILURE = (Exception, pytest.fail.Exception, pytest.skip.Exception)
_END_LINES = 30


def pytest_addoption(parser: pytest.Parser) -> None:
    parser.addini("actorlog_args", "flags of `actorlog exec` for the cluster, such as --brokers 1", type="args")
    parser.getgroup("actorlog").addoption(
        "--actorlog-history",
        choices=("end", "all", "none"),
        default="end",
        help="how much of its Kafka history a failed test shows (default: end)",
    )


def pytest_configure(config: pytest.Config) -> None:
    config.addinivalue_line(
        "markers", "kafka_topic(name, partitions=None, replicas=None, config=None): create this topic before the test"
    )
    if path := os.environ.get(_spans.VARIABLE):
        config.pluginmanager.register(_spans.SpanWriter(path, _now_ms), "actorlog-spans")


@pytest.fixture(scope="session")
def kafka_cluster(pytestconfig: pytest.Config) -> Iterator[Cluster]:
    """The session's Kafka cluster, with whatever earlier tests have left in it."""
    if "ACTORLOG_URL" in os.environ:
        message = "the fixture starts a second cluster beside that of KAFKA_BROKERS; run pytest without `actorlog exec`"
        warn(pytest.PytestWarning(message), stacklevel=1)
    with Cluster("--schema-registry", *pytestconfig.getini("actorlog_args"), cwd=pytestconfig.rootpath) as cluster:
        pytestconfig.stash[_RUNNING] = cluster
        _mark(cluster)
        yield cluster
        del pytestconfig.stash[_RUNNING]


@pytest.fixture
def kafka(_actorlog_kafka: Cluster, request: pytest.FixtureRequest) -> Cluster:
    """The session's Kafka cluster, emptied, with the topics of the test's `kafka_topic` markers."""
    request.node.stash[_HAS_KAFKA] = True
    return _actorlog_kafka


@pytest.fixture
def _actorlog_kafka(kafka_cluster: Cluster, request: pytest.FixtureRequest) -> Cluster:
    """What `kafka` does, under a name that no fixture of a project hides."""
    if not isinstance(kafka_cluster, Cluster):
        message = "the marker kafka_topic and actorlog's fixture kafka need its fixture kafka_cluster"
        pytest.fail(f"{message}, which one of this project hides: rename that one", pytrace=False)
    request.node.stash[_WARNINGS] = kafka_cluster.read_log()
    kafka_cluster.reset()
    request.node.stash[_MARK_FAILURE] = ""
    # What the deletions have caused, such as the registry's fetch of a topic that is gone, would mislead.
    kafka_cluster.read_log()
    created = set()
    # The closest marker comes first, so a test's own wins over that of its class or module.
    for marker in request.node.iter_markers("kafka_topic"):
        name = marker.args[0] if marker.args else marker.kwargs.get("name")
        if name in created:
            continue
        try:
            kafka_cluster.create_topic(*marker.args, **marker.kwargs)
        except ActorlogError as error:
            if error.code != "TOPIC_ALREADY_EXISTS":
                raise
            causes = "--topic in actorlog_args, the configuration file, or an earlier test's client that is still open"
            raise ActorlogError(f"kafka_topic({name!r}): the topic exists already, from {causes}", error.code) from None
        created.add(name)
    return kafka_cluster


@pytest.fixture(autouse=True)
def _kafka_topics(request: pytest.FixtureRequest) -> None:
    """A marker counts even if its test does not ask for `kafka`."""
    if not request.node.get_closest_marker("kafka_topic"):
        return
    may_be_elsewhere = "kafka" in request.fixturenames and "kafka_cluster" not in request.fixturenames
    request.getfixturevalue("_actorlog_kafka")
    if may_be_elsewhere:
        request.getfixturevalue("kafka")
        if _HAS_KAFKA not in request.node.stash:
            message = "kafka_topic creates its topics in kafka_cluster, which this project's fixture kafka does not use"
            warn(pytest.PytestWarning(message), stacklevel=1)


@pytest.hookimpl(tryfirst=True)
def pytest_runtest_setup(item: pytest.Item) -> None:
    """A test that shares `kafka_cluster` gets its own facts too, with those of the fixtures that are set up for it."""
    item.config.stash[_CURRENT] = item
    if "kafka_cluster" in getattr(item, "fixturenames", ()):
        cluster = item.config.stash.get(_RUNNING, None)
        item.stash[_MARK_FAILURE] = "" if cluster is None else _mark(cluster)


@pytest.hookimpl(hookwrapper=True)
def pytest_fixture_setup(fixturedef: Any, request: pytest.FixtureRequest) -> Generator[None, Any]:
    """A fixture that tests share runs only for the first of them, but may be the cause for all.

    This hook sends no request, because the fixture may have mocked the sockets.
    """
    began = _now_ms()
    yield
    stash = request.config.stash
    if fixturedef.scope != "function" and fixturedef.argname != "kafka_cluster" and _CURRENT in stash:
        stash.setdefault(_SET_UPS, {})[fixturedef.argname] = (stash[_CURRENT], began - 1, _now_ms() + 1)


def _now_ms() -> int:
    counter, offset = _CLOCK
    return int((counter() + offset) * 1000)


def _set_up_history_of(item: pytest.Item, cluster: Cluster) -> str:
    """The first test has these lines in its own history, unless a reset has come between."""
    choice = item.config.getoption("actorlog_history")
    if choice == "none" or item.stash.get(_MARK_FAILURE, None) != "":
        return ""
    tail = f"&tail={_END_LINES}" if choice == "end" else ""
    texts = []
    for name, (first, began, ended) in item.config.stash.get(_SET_UPS, {}).items():
        if name not in getattr(item, "fixturenames", ()) or (first is item and _HAS_KAFKA not in item.stash):
            continue
        try:
            text = cluster.request("GET", f"/v1/history?format=text&since=start&from={began}&to={ended}{tail}")
        except _ANY_FAILURE as error:
            return f"there is no history: {error}"
        if text:
            texts.append(f"{name}: {text}")
    return "\n".join(texts)


def _mark(cluster: Cluster) -> str:
    """Returns the text that stands in for the facts if the mark has failed."""
    try:
        cluster.mark()
    except _ANY_FAILURE as error:
        return f"there are no facts: {error}"
    return ""


def _facts_of(item: pytest.Item, cluster: Cluster) -> str:
    if _MARK_FAILURE not in item.stash:
        return ""
    try:
        return item.stash[_MARK_FAILURE] or cluster.facts()
    except _ANY_FAILURE as error:
        return f"there are no facts: {error}"


def _history_of(item: pytest.Item, cluster: Cluster) -> str:
    choice = item.config.getoption("actorlog_history")
    # Without its mark, a test would get the events of earlier tests.
    if choice == "none" or item.stash.get(_MARK_FAILURE, None) != "":
        return ""
    try:
        text = cluster.history(tail=_END_LINES if choice == "end" else None)
    except _ANY_FAILURE as error:
        return f"there is no history: {error}"
    # A history that was cut has a line that says so, besides its heading.
    is_cut = choice == "end" and text.count("\n") > _END_LINES
    return f"{text}\n(--actorlog-history=all shows the earlier lines)" if is_cut else text


# `wrapper=True` would stop every pytest run in an environment with pluggy before 1.2, which pytest 7 allows.
@pytest.hookimpl(hookwrapper=True)
def pytest_runtest_makereport(item: pytest.Item) -> Generator[None, Any]:
    outcome = yield
    if outcome.excinfo is not None:
        return
    report: pytest.TestReport = outcome.get_result()
    cluster = item.config.stash.get(_RUNNING, None)
    warnings = item.stash.get(_WARNINGS, "") + (cluster.read_log() if cluster else "")
    item.stash[_WARNINGS] = "" if report.when == "teardown" else warnings
    if report.failed and cluster and (facts := _facts_of(item, cluster)):
        report.sections.append(("Captured actorlog facts", facts))
    if report.failed and cluster and (set_up := _set_up_history_of(item, cluster)):
        report.sections.append(("Captured actorlog history of shared fixtures", set_up))
    if report.failed and cluster and (history := _history_of(item, cluster)):
        report.sections.append(("Captured actorlog history", history))
    if report.failed and warnings:
        report.sections.append(("Captured actorlog warnings", warnings))
