# The program of restart.mjs for kcat: `with-kcat.bash SHORTFALL`. kcat commits what it has printed, so for a commit
# that is too low it stops before the last record of a batch.
set -e
for count in $((3 - $1)) 3; do
  printf 'a\nb\nc\n' | kcat -b "$KAFKA_BROKERS" -P -t orders -X client.id=checkout
  kcat -b "$KAFKA_BROKERS" -q -X client.id=reader -X auto.offset.reset=earliest -c "$count" -f 'got %o\n' -G billing orders
done
