# For the `run` scripts whose programs use the driver of ../src/driver. It is sourced after harness.bash.

# copy_programs PROJECT: a project with the driver and the programs that run from the installed package.
copy_programs() {
  mkdir -p "$1/compatibility" "$1/src"
  echo '{ "private": true, "type": "module" }' >"$1/package.json"
  cp -r "$root"/test/compatibility/{entities,workflows,workflow-patterns,hosted-kafka} "$1/compatibility" &&
    cp -r "$root"/test/src/driver "$1/src" || return
  # npm would remove the package from the project's own node_modules.
  local scope
  for scope in "$1"/{compatibility,src}/node_modules/@actorlog; do
    mkdir -p "$scope" && ln -sfn "$root/packages/assert" "$scope/assert" || return
  done
}

# install_service TARBALL PROJECT: such a project, with that package.
install_service() {
  copy_programs "$2" && (cd "$2" && npm install --no-audit --no-fund --prefer-offline --loglevel=error "$1")
}

# checks_on_apache_kafka COMMAND...: starts a node, and appends its address, its pid and its command to COMMAND.
checks_on_apache_kafka() {
  need_apache_kafka "$root/test/compatibility/apache-kafka/pom.xml"
  start_apache_kafka transaction.abort.timed.out.transaction.cleanup.interval.ms=1000 group.min.session.timeout.ms=1000
  checks_of "$@" "$kafka_bootstrap" "$kafka_pid" \
    java -Xmx384M -XX:TieredStopAtLevel=1 -XX:+UseSerialGC -cp "$jars" kafka.Kafka "$folder/server.properties"
}
