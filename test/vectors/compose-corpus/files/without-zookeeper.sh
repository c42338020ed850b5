#!/bin/sh
# Before 7.4, Confluent's image requires ZooKeeper and does not format the log directory.
scripts=/etc/confluent/docker
sed -i '/KAFKA_ZOOKEEPER_CONNECT/d' $scripts/configure
sed -i 's/cub zk-ready/true/' $scripts/ensure
echo "kafka-storage format --ignore-formatted -t $(kafka-storage random-uuid) -c /etc/kafka/kafka.properties" >> $scripts/ensure
