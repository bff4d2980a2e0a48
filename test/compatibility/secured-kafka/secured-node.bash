# One node of Apache Kafka with a listener for each security protocol. Everything is written to $folder.

# ca.pem signs broker.p12 (for localhost) and client.p12, client.pem, client.key (CN=certified); foreign.pem signs
# nothing. trust.p12 and trust.jks hold ca.pem. Every store's password is `changeit`.
make_certificates() (
  cd "$folder" || exit
  key=(-newkey ec -pkeyopt ec_paramgen_curve:P-256 -nodes -days 2)
  openssl req -x509 "${key[@]}" -subj /CN=ca -keyout ca.key -out ca.pem
  openssl req -x509 "${key[@]}" -subj /CN=foreign -keyout foreign.key -out foreign.pem
  for name in broker:localhost client:certified; do
    openssl req -x509 "${key[@]}" -subj "/CN=${name#*:}" -CA ca.pem -CAkey ca.key \
      -addext basicConstraints=CA:FALSE -addext "subjectAltName=DNS:${name#*:}" \
      -keyout "${name%:*}.key" -out "${name%:*}.pem"
    openssl pkcs12 -export -in "${name%:*}.pem" -inkey "${name%:*}.key" -passout pass:changeit -out "${name%:*}.p12"
  done
  keytool -importcert -noprompt -file ca.pem -storepass changeit -storetype PKCS12 -keystore trust.p12
  keytool -importcert -noprompt -file ca.pem -storepass changeit -storetype JKS -keystore trust.jks
) >"$folder/certificates.out" 2>&1

# Sets $plain_port, $ssl_port, $sasl_port and $sasl_ssl_port. `admin` is a super user; `app` has no rights.
write_server_properties() {
  plain_port=$(free_ports 5)
  ssl_port=$((plain_port + 2)) sasl_port=$((plain_port + 3)) sasl_ssl_port=$((plain_port + 4))
  local listeners="PLAINTEXT://localhost:$plain_port,SSL://localhost:$ssl_port" listener
  local modules=org.apache.kafka.common.security
  listeners+=",SASL_PLAINTEXT://localhost:$sasl_port,SASL_SSL://localhost:$sasl_ssl_port"
  write_kafka_properties "$plain_port" "$@"
  cat >>"$folder/server.properties" <<P
listeners=$listeners,CONTROLLER://127.0.0.1:$((plain_port + 1))
advertised.listeners=$listeners
listener.security.protocol.map=CONTROLLER:PLAINTEXT,PLAINTEXT:PLAINTEXT,SSL:SSL,SASL_PLAINTEXT:SASL_PLAINTEXT,SASL_SSL:SASL_SSL
offsets.topic.num.partitions=1
ssl.keystore.type=PKCS12
ssl.keystore.location=$folder/broker.p12
ssl.keystore.password=changeit
ssl.truststore.type=PKCS12
ssl.truststore.location=$folder/trust.p12
ssl.truststore.password=changeit
listener.name.ssl.ssl.client.auth=required
sasl.enabled.mechanisms=PLAIN,SCRAM-SHA-256,SCRAM-SHA-512,OAUTHBEARER
listener.name.sasl_ssl.connections.max.reauth.ms=2000
delegation.token.secret.key=key-of-the-test
authorizer.class.name=org.apache.kafka.metadata.authorizer.StandardAuthorizer
super.users=User:admin;User:ANONYMOUS;User:CN=certified
P
  for listener in listener.name.sasl_plaintext listener.name.sasl_ssl; do
    cat <<P
$listener.plain.sasl.jaas.config=$modules.plain.PlainLoginModule required user_admin="admin-secret" user_app="app-secret";
$listener.scram-sha-256.sasl.jaas.config=$modules.scram.ScramLoginModule required;
$listener.scram-sha-512.sasl.jaas.config=$modules.scram.ScramLoginModule required;
$listener.oauthbearer.sasl.jaas.config=$modules.oauthbearer.OAuthBearerLoginModule required unsecuredLoginStringClaim_sub="broker";
P
  done >>"$folder/server.properties"
}
