#!/bin/sh
# Creates the paths that scripts for other Kafka images expect, under the directory in $1.
set -eu

scripts=$(dirname "$(readlink -f "$0")")
cd "$1"
mkdir -p opt/kafka/bin usr/local/bin etc/kafka/docker etc/confluent/docker opt/bitnami/scripts/kafka

for tool in acls broker-api-versions client-metrics cluster configs console-consumer \
  console-producer console-share-consumer consumer-groups consumer-perf-test delete-records dump-log e2e-latency \
  features get-offsets groups leader-election log-dirs metadata-quorum mirror-maker \
  producer-perf-test reassign-partitions share-groups storage streams-groups topics \
  streams-application-reset transactions verifiable-consumer verifiable-producer; do
  for link in "opt/kafka/bin/kafka-$tool.sh" "usr/local/bin/kafka-$tool.sh" "usr/local/bin/kafka-$tool"; do
    ln -s "$scripts/kafka-tool.sh" "$link"
  done
done
ln -s "$scripts/kafka-tool.sh" opt/kafka/bin/connect-mirror-maker.sh

for link in etc/kafka/docker/run etc/confluent/docker/run etc/confluent/docker/launch \
  opt/bitnami/scripts/kafka/run.sh; do
  ln -s "$scripts/run.sh" "$link"
done

# Testcontainers sources, edits and runs these steps. Kafkette configures and formats a node itself.
: > etc/confluent/docker/bash-config
for step in configure ensure; do
  printf '#!/bin/sh\nexit 0\n' > "etc/confluent/docker/$step"
  chmod 755 "etc/confluent/docker/$step"
done
