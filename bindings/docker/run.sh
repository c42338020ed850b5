#!/bin/sh
# Linked as the launch script of other images, such as /etc/kafka/docker/run. Testcontainers calls it.
entrypoint=$(dirname "$(readlink -f "$0")")/entrypoint.sh
configure=$(dirname "$0")/configure

# Testcontainers adds a SCRAM user by appending a kafka-storage command to this file.
if grep -qs -e --add-scram "$configure"; then
  exec "$entrypoint" server --container -- "$configure"
fi
exec "$entrypoint"
