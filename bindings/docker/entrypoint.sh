#!/bin/sh
# The image's entry point; see docs/reference/containers.md.
set -eu

ready_file=${TMPDIR:-/tmp}/kafkette.ready
mounted=/mnt/shared/config/server.properties
rm -f "$ready_file"

has_variable() {
  env | grep -Eq "^($1)=."
}

# Prints the command for a service that was written for another image. These are the variables of
# containers/images/identify.ts; reading them here saves starting Node twice.
server_of_service() {
  if has_variable 'SCHEMA_REGISTRY_(KAFKASTORE_(BOOTSTRAP_SERVERS|CONNECTION_URL)|KAFKA_BROKERS)'; then
    echo schema-registry
  elif has_variable 'CONNECT_BOOTSTRAP_SERVERS|(CONNECT_)?CONFIG_STORAGE_TOPIC'; then
    echo connect-distributed
  elif has_variable 'KAFKA_(CFG_)?(PROCESS_ROLES|(ADVERTISED_)?LISTENERS|CONTROLLER_QUORUM_VOTERS)' \
    || has_variable '(KAFKA_(CFG_)?)?ZOOKEEPER_CONNECT|KAFKA_ADVERTISED_HOST_NAME|KAFKA_CFG_NODE_ID' \
    || has_variable 'KAFKA_ENABLE_KRAFT|ALLOW_PLAINTEXT_LISTENER|REDPANDA_(ADVERTISE_)?KAFKA_ADDRESS' \
    || { has_variable CLUSTER_ID && has_variable 'BROKER_ID|NODE_ID|NODE_ROLE'; } \
    || [ -f "$mounted" ] || [ -f /bitnami/kafka/config/server.properties ] \
    || [ -f /etc/redpanda/redpanda.yaml ]; then
    echo server
  fi
}

# Redpanda's image also accepts `start` with its flags.
case " $* " in
  ' start '*-kafka-addr* | ' start '*--smp* | ' start '*--overprovisioned* | ' start '*--mode*)
    set -- redpanda "$@" ;;
esac

# Such a service has no arguments, or Debezium's `start`.
case "$*" in
  '' | start)
    server=$(server_of_service)
    if [ "$server" = server ] && [ -f "$mounted" ]; then
      set -- server "$mounted"
    elif [ "$server" = server ]; then
      set -- server --container
    elif [ -n "$server" ]; then
      set -- "$server"
    fi ;;
esac

case ${1:--} in
  server) shift; exec kafkette server --format --ready-file "$ready_file" "$@" ;;
  connect-distributed | schema-registry) exec kafkette "$@" --ready-file "$ready_file" ;;
  redpanda | 'redpanda '*) exec kafkette server --ready-file "$ready_file" --container -- "$@" ;;
  start) shift ;;
  -*) ;;
  /* | sh | bash | kafkette | kafka-*) exec "$@" ;;
  *) exec kafkette "$@" ;;
esac
exec kafkette start --port 9092 --control-port "${KAFKETTE_CONTROL_PORT:-8080}" \
  --advertised-host localhost "$@"
