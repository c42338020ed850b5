#!/bin/sh
# The image's entry point; see docs/guides/docker.md.
set -eu

ready_file=${TMPDIR:-/tmp}/kafkette.ready
mounted=/mnt/shared/config/server.properties
rm -f "$ready_file"

# A service written for apache/kafka has no arguments.
if [ $# -eq 0 ]; then
  if [ -f "$mounted" ]; then
    set -- server "$mounted"
  elif [ -n "${KAFKA_PROCESS_ROLES:-}" ]; then
    set -- server
  fi
fi

case ${1:--} in
  server) shift; exec kafkette server --format --ready-file "$ready_file" "$@" ;;
  start) shift ;;
  -*) ;;
  /* | sh | bash | kafkette) exec "$@" ;;
  *) exec kafkette "$@" ;;
esac
exec kafkette start --port 9092 --control-port "${KAFKETTE_CONTROL_PORT:-8080}" \
  --advertised-host localhost "$@"
