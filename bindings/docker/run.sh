#!/bin/sh
# Linked as the launch script of other images, such as /etc/kafka/docker/run. Testcontainers calls it.
entrypoint=$(dirname "$(readlink -f "$0")")/entrypoint.sh
configure=$(dirname "$0")/configure

# Testcontainers adds a SCRAM user by appending a kafka-storage command to this file, after its
# `exit 0`. The server runs that command in its own shell, which keeps the password out of `ps`.
if grep -qs -e --add-scram "$configure"; then
  exec "$entrypoint" server --container -- sh -c 'eval "$(sed "/^exit 0$/d" "$1")"' sh "$configure"
fi
exec "$entrypoint"
