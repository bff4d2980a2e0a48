# bash namespaces.bash CLI FOLDER, inside a new network namespace: a client in a second namespace and one on loopback
# use the same cluster, each through its own listener, before and after the leader is killed.
set -uo pipefail
cli=$1 folder=$2
actorlog() { node "$cli" "$@" --name namespaces; }
check() { if "${@:2}" >"$folder/namespace.out" 2>&1; then echo "ok $1"; else echo "FAILED $1" && cat "$folder/namespace.out"; fi; }

ip link set lo up
unshare -n sleep 100 &
other=$!
trap 'actorlog stop --now >/dev/null 2>&1; kill $other' EXIT
until [[ $(readlink "/proc/$other/ns/net") != "$(readlink /proc/$$/ns/net)" ]]; do sleep 0.01; done
outside() { nsenter -t "$other" -n "$@"; }
ip link add near type veth peer name far netns "$other"
ip address add 192.0.2.1/24 dev near && ip link set near up
outside ip address add 192.0.2.2/24 dev far && outside ip link set far up

start() {
  actorlog start -d --memory --brokers 3 --topic orders:1:3 "$@" \
    --set listeners=LOCAL://localhost:9092,OUTSIDE://0.0.0.0:19092 \
    --set listener.security.protocol.map=LOCAL:PLAINTEXT,OUTSIDE:PLAINTEXT
}
is_closed() { ! outside bash -c "exec 3<>/dev/tcp/192.0.2.1/$1"; }
both_write() {
  echo "outside-$1" | outside timeout 40 kcat -P -b 192.0.2.1:19092,192.0.2.1:19093 -t orders &&
    echo "local-$1" | timeout 40 kcat -P -b localhost:9092,localhost:9093 -t orders
}
reads_all() { [[ $("$@" -C -t orders -e -q | xargs) == 'outside-1 local-1 outside-2 local-2' ]]; }
kill_leader() { actorlog chaos kill "$(kcat -L -b localhost:9092 -t orders | sed -n 's/.*leader \([0-9]*\),.*/\1/p')"; }

check 'a cluster starts without --host' start
check 'its listener on 0.0.0.0 is closed to another namespace' is_closed 19092
actorlog stop --now >/dev/null 2>&1
check 'a cluster starts with --host' start --host 0.0.0.0 --advertise 192.0.2.1
cp "$folder/namespace.out" "$folder/banner"
check 'the banner warns' grep -q 'WITHOUT A PASSWORD' "$folder/banner"
check 'the listener on localhost stays closed' is_closed 9092
check 'the HTTP port stays closed' is_closed "$(node -p "require('$ACTORLOG_HOME/run/namespaces.json').control.port")"
check 'both clients write' both_write 1
check 'the leader is killed' kill_leader
check 'both clients write again' both_write 2
check 'the other namespace reads everything' reads_all outside timeout 40 kcat -b 192.0.2.1:19092,192.0.2.1:19093
check 'loopback reads everything' reads_all timeout 40 kcat -b localhost:9092,localhost:9093
