"""The installed wheel: its fixtures in this session, and whole sessions and commands in other processes."""

import json
import os
import select
import shutil
import signal
import socket
import subprocess
import sys
from urllib.request import ProxyHandler, Request, build_opener

import pytest
from confluent_kafka import Producer
from confluent_kafka.admin import AdminClient, ConfigResource

from actorlog import ActorlogError, Cluster

ONE_BROKER = ["-o", "actorlog_args=--brokers 1"]


def partitions(cluster):
    topics = AdminClient({"bootstrap.servers": cluster.bootstrap_servers}).list_topics(timeout=60).topics
    return {name: len(it.partitions) for name, it in topics.items() if not name.startswith("_")}


def send(cluster, **settings):
    reports = []
    producer = Producer({"bootstrap.servers": cluster.bootstrap_servers, **settings})
    producer.produce("orders", b"paid" * 1000, on_delivery=lambda error, _: reports.append(error))
    producer.flush(60)
    return reports


def registry(cluster, path, body=None):
    data = body and json.dumps(body).encode()
    request = Request(cluster.schema_registry_url + path, data, {"Content-Type": "application/json"})
    with build_opener(ProxyHandler({})).open(request) as response:
        return json.load(response)


def test_there_is_no_node():
    assert shutil.which("node") is None


@pytest.mark.parametrize("name", ["first", "second"])
def test_topics_and_schemas_are_gone_in_the_next_test(kafka, name):
    assert (partitions(kafka), registry(kafka, "/subjects")) == ({}, [])
    kafka.create_topic(name, 2)
    registry(kafka, f"/subjects/{name}/versions", {"schema": '"string"'})
    assert (partitions(kafka), registry(kafka, "/subjects")) == ({name: 2}, [name])


@pytest.mark.kafka_topic("orders", 2)
@pytest.mark.kafka_topic("invoices", 3)
class TestMarkers:
    @pytest.mark.kafka_topic(name="orders", partitions=5, config={"retention.ms": 60000})
    def test_the_closest_wins(self, kafka):
        assert partitions(kafka) == {"orders": 5, "invoices": 3}
        admin = AdminClient({"bootstrap.servers": kafka.bootstrap_servers})
        [settings] = admin.describe_configs([ConfigResource("topic", "orders")]).values()
        assert settings.result()["retention.ms"].value == "60000"

    def test_they_count_without_the_fixture(self, kafka_cluster):
        assert partitions(kafka_cluster) == {"orders": 2, "invoices": 3}


@pytest.mark.kafka_topic("orders")
def test_native_codecs_are_in_the_wheel(kafka):
    for codec in ["gzip", "snappy", "lz4", "zstd"]:
        assert send(kafka, **{"compression.type": codec}) == [None]


def test_a_fault_ends_with_its_block_even_at_an_error(kafka):
    def states():
        return [it["state"] for it in kafka.request("GET", "/v1/status")["brokers"]]

    with pytest.raises(ZeroDivisionError), kafka.fault("kill", 2) as fault:
        assert (fault.target, fault.fired, states()) == ("broker-2", 1, ["running", "killed", "running"])
        raise ZeroDivisionError
    assert states() == ["running"] * 3


@pytest.mark.kafka_topic("orders")
def test_a_fault_takes_parameters(kafka):
    with kafka.fault("refusal", {"calls": {"api": "Produce"}}, error="MESSAGE_TOO_LARGE"):
        assert [it.name() for it in send(kafka)] == ["MSG_SIZE_TOO_LARGE"]
    assert send(kafka) == [None]


def test_a_fault_that_a_reset_has_healed_ends_quietly(kafka):
    with kafka.fault("refusal", {"calls": {"api": "Produce"}}, error="MESSAGE_TOO_LARGE"):
        kafka.reset()
        kafka.create_topic("orders")
        assert send(kafka) == [None]


def test_refusals_name_their_cause(kafka):
    with pytest.raises(ActorlogError, match="kil"), kafka.fault("kil"):
        pass
    with pytest.raises(ActorlogError) as refused:
        kafka.create_topic("orders", replicas=4)
    assert refused.value.code == "INVALID_REPLICATION_FACTOR"
    with pytest.raises(ActorlogError, match="(?s)did not start.*--nope"):
        Cluster("--nope")


def test_a_route_without_json_gives_its_text(kafka_cluster):
    assert "# TYPE " in kafka_cluster.request("GET", "/metrics")


def test_a_folder_that_cannot_be_searched_does_not_hide_a_missing_program(kafka_cluster, tmp_path):
    (tmp_path / "locked").mkdir(0o600)
    (tmp_path / "notes").write_text("text")
    env = {"PATH": f"{tmp_path / 'locked'}:{tmp_path}"}
    with pytest.raises(FileNotFoundError):
        kafka_cluster.run("no-such-program", env=env)
    with pytest.raises(PermissionError):
        kafka_cluster.run("notes", env=env)


def test_the_topics_of_the_flags_survive_a_reset_and_the_scripts_reach_the_cluster():
    with Cluster("--brokers", "1", "--topic", "orders:2") as cluster:
        cluster.run("/bin/sh", "-c", "kafka-topics.sh --bootstrap-server $KAFKA_BROKERS --create --topic seeded")
        assert partitions(cluster) == {"orders": 2, "seeded": 1}
        cluster.reset()
        assert partitions(cluster) == {"orders": 2}


def test_a_second_cluster_and_a_topic_that_is_named_twice_are_reported(pytester, monkeypatch):
    monkeypatch.setenv("ACTORLOG_URL", "set by exec")
    pytester.makepyfile("""
        import pytest

        @pytest.mark.kafka_topic("orders", 5)
        def test_it():
            pass
    """)
    result = pytester.runpytest_subprocess("-o", "actorlog_args=--brokers 1 --topic orders")
    result.assert_outcomes(errors=1)
    result.stdout.fnmatch_lines(["E *exists already, from --topic*", "*PytestWarning: *second cluster*"])


def test_the_marker_works_beside_a_fixture_of_the_same_name(pytester):
    pytester.makepyfile("""
        import pytest

        class TestOnOurCluster:
            @pytest.fixture(scope="class")
            @classmethod
            def kafka(cls, kafka_cluster):
                return kafka_cluster.bootstrap_servers

            @pytest.mark.kafka_topic("orders", partitions=4)
            def test_it(self, kafka, kafka_cluster):
                words = ["kafka-topics", "--bootstrap-server", kafka, "--describe", "--topic", "orders"]
                assert "PartitionCount: 4" in kafka_cluster.run(*words, capture_output=True, text=True).stdout

        class TestElsewhere:
            @pytest.fixture
            def kafka(self):
                return "a container"

            @pytest.mark.kafka_topic("orders")
            def test_it(self, kafka):
                pass
    """)
    result = pytester.runpytest_subprocess("-o", "actorlog_args=--brokers 1")
    result.assert_outcomes(passed=2, warnings=1)
    result.stdout.fnmatch_lines(["*TestElsewhere*", "*PytestWarning: kafka_topic creates its topics in kafka_cluster*"])


def test_the_kafka_version_reaches_the_cluster(pytester):
    pytester.makepyfile("""
        def test_it(kafka_cluster):
            words = ["kafka-broker-api-versions", "--bootstrap-server", kafka_cluster.bootstrap_servers]
            assert "CreateTopics(19): 0 to" in kafka_cluster.run(*words, capture_output=True, text=True).stdout
    """)
    pytester.runpytest_subprocess("-o", "actorlog_args=--brokers 1 --kafka-version 3.9").assert_outcomes(passed=1)


def test_xdist_workers_have_their_own_clusters_and_a_failure_shows_its_warnings(pytester):
    pytester.makepyfile("""
        import socket

        def test_fails(kafka, worker_id):
            open(worker_id, "w").write(kafka.bootstrap_servers)
            host, port = kafka.bootstrap_servers.split(":")
            with socket.create_connection((host, int(port))) as connection:
                connection.sendall(bytes.fromhex("0000000a 7000 0000 00000001 0000"))
                assert connection.recv(1) == b""
            kafka.request("GET", "/v1/status")
            assert False
    """)
    result = pytester.runpytest_subprocess("-n", "2", "--dist", "each", *ONE_BROKER)
    result.assert_outcomes(failed=2)
    result.stdout.fnmatch_lines(["*Captured actorlog warnings*", "*28672*"] * 2)
    assert (pytester.path / "gw0").read_text() != (pytester.path / "gw1").read_text()


def test_a_shared_fixture_that_mocks_sockets_sees_no_request(pytester):
    pytester.makepyfile("""
        from unittest import mock
        import pytest

        @pytest.fixture(scope="module")
        def spy(kafka_cluster):
            with mock.patch("socket.create_connection") as spy, mock.patch("socket.socket", spy):
                yield spy

        def test_it(spy):
            spy.assert_not_called()
    """)
    pytester.runpytest_subprocess(*ONE_BROKER).assert_outcomes(passed=1)


def test_a_failure_shows_the_history_of_its_shared_fixtures(pytester):
    pytester.makepyfile("""
        import pytest

        @pytest.fixture(scope="module")
        def placed(kafka_cluster):
            kafka_cluster.create_topic("ordres")

        def test_first(placed, kafka_cluster):
            kafka_cluster.facts()  # The times are rounded, so the next line must not follow the fixture at once.
            kafka_cluster.create_topic("of-first")

        def test_second(placed):
            assert False

        def test_without_it(kafka_cluster):
            assert False
    """)
    result = pytester.runpytest_subprocess(*ONE_BROKER)
    result.assert_outcomes(passed=1, failed=2)
    result.stdout.fnmatch_lines(["*history of shared fixtures*", '*created topic "ordres"*', "*_ test_without_it _*"])
    assert result.stdout.str().count("created topic") == 1


@pytest.mark.parametrize("fixture", ["kafka", "kafka_cluster"])
def test_a_failure_shows_its_own_facts(pytester, fixture):
    pytester.makepyfile(f"""
        import pytest
        from confluent_kafka import Producer

        @pytest.mark.parametrize("topic", ["before", "failing", "after"])
        def test_it({fixture}, topic):
            producer = Producer({{"bootstrap.servers": {fixture}.bootstrap_servers}})
            producer.produce(topic, b"paid")
            producer.flush(60)
            assert topic != "failing"
    """)
    result = pytester.runpytest_subprocess(*ONE_BROKER)
    result.assert_outcomes(passed=2, failed=1)
    result.stdout.fnmatch_lines(["*Captured actorlog facts*", '- * topic "failing" reached no consumer: *'])
    assert result.stdout.str().count("reached no consumer") == 1
    result.stdout.fnmatch_lines(["*actorlog facts*", "*actorlog history*", "*wrote failing-0 offset 0"])
    result.stdout.no_fnmatch_line("*Captured actorlog warnings*")


def test_a_failure_shows_the_end_of_its_own_history_or_all(pytester):
    pytester.makepyfile("""
        def test_before(kafka_cluster):
            kafka_cluster.create_topic("earlier")

        def test_fails(kafka_cluster):
            for number in range(32):
                kafka_cluster.create_topic(f"t{number}")
            assert False
    """)
    end = pytester.runpytest_subprocess(*ONE_BROKER).stdout
    hint = "*--actorlog-history=all*"
    end.fnmatch_lines(["*actorlog history*", "(2 earlier lines)", '*created topic "t31"*', hint])
    end.no_fnmatch_line('*created topic "t1"*')
    whole = pytester.runpytest_subprocess(*ONE_BROKER, "--actorlog-history=all").stdout
    assert whole.str().count("created topic") == 32
    whole.no_fnmatch_line(hint)
    none = pytester.runpytest_subprocess(*ONE_BROKER, "--actorlog-history=none")
    none.assert_outcomes(passed=1, failed=1)
    none.stdout.no_fnmatch_line("*actorlog history*")


def test_the_history_is_filtered_and_is_no_part_of_the_facts(kafka):
    kafka.create_topic("orders")
    kafka.create_topic("refunds")
    assert send(kafka) == [None]
    assert "wrote orders-0 offset 0" in kafka.history()
    assert "refunds" in kafka.history()
    assert "refunds" not in kafka.history(topic="orders")
    assert kafka.history(group="a&b c") == ""
    assert "created topic" not in kafka.facts()


def test_facts_do_not_change_a_run_that_blocks_sockets(pytester):
    pytester.makepyfile("""
        from unittest import mock

        import pytest

        def test_starts(kafka):
            pass

        @pytest.fixture(scope="class")
        def sockets():
            with mock.patch("socket.socket", side_effect=RuntimeError("no network")) as blocked:
                yield blocked

        @pytest.mark.usefixtures("sockets")
        class TestBlocked:
            def test_fails(self):
                assert False

            def test_nobody_has_connected(self, sockets):
                sockets.assert_not_called()

            def test_fails_with_the_cluster(self, kafka_cluster):
                assert False
    """)
    result = pytester.runpytest_subprocess(*ONE_BROKER)
    result.assert_outcomes(passed=2, failed=2)
    assert result.stdout.str().count("there are no facts: no network") == 1


def test_a_failure_shows_a_warning_that_an_earlier_test_had_too(pytester):
    pytester.makepyfile("""
        import socket

        import pytest

        @pytest.mark.parametrize("passes", [True, False])
        def test_it(kafka, passes):
            host, port = kafka.bootstrap_servers.split(":")
            with socket.create_connection((host, int(port))) as connection:
                connection.sendall(bytes.fromhex("0000000a 7000 0000 00000001 0000"))
                assert connection.recv(1) == b""
            kafka.request("GET", "/v1/status")
            assert passes
    """)
    result = pytester.runpytest_subprocess(*ONE_BROKER)
    result.assert_outcomes(passed=1, failed=1)
    result.stdout.fnmatch_lines(["*Captured actorlog warnings*", "*WARN*28672*"])


def test_the_cluster_ends_when_pytest_is_killed(pytester):
    pytester.makepyfile("""
        import signal

        def test_waits(kafka):
            print("servers", kafka.bootstrap_servers, flush=True)
            signal.pause()
    """)
    with subprocess.Popen(["pytest", "-qs", *ONE_BROKER], stdout=subprocess.PIPE, text=True) as session:
        try:
            host, port = session.stdout.readline().split()[1].split(":")
            connection = socket.create_connection((host, int(port)))
        finally:
            session.kill()
    with connection:
        # The broker sends nothing, so the socket becomes readable only by being closed.
        assert select.select([connection], [], [], 60)[0] == [connection]


def test_the_command_passes_on_exit_codes_and_has_the_scripts():
    script = "kafka-topics.sh --bootstrap-server $KAFKA_BROKERS --list; exit 42"
    command = ["actorlog", "exec", "--brokers", "1", "--topic", "orders", "--", "/bin/sh", "-c", script]
    result = subprocess.run(command, stdout=subprocess.PIPE, text=True)
    assert (result.returncode, result.stdout) == (42, "orders\n")
    assert subprocess.run([sys.executable, "-m", "actorlog", "nope"]).returncode == 2


@pytest.mark.parametrize("number", [signal.SIGINT, signal.SIGTERM])
def test_a_signal_stops_a_durable_cluster_cleanly(number, tmp_path):
    command = ["actorlog", "start", "--brokers", "1", "--port", "auto", "--json"]
    with subprocess.Popen(command, stdout=subprocess.PIPE, env={**os.environ, "ACTORLOG_HOME": tmp_path}) as cluster:
        events = (json.loads(line)["event"] for line in cluster.stdout)
        assert "ready" in events
        cluster.send_signal(number)
        assert "stopped" in events
    assert cluster.returncode == 0
