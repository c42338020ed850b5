# The first node starts alone, although it has no quorum without the second.
x-expect:
  release: '4.0'
  brokers: { '1': KAFKA_PORT, '2': KAFKA_2_PORT, '3': KAFKA_3_PORT }
  topics:
    orders: { partitions: 6, replicas: 3, configs: { min.insync.replicas: '2' } }

x-node: &node
  KAFKA_PROCESS_ROLES: broker,controller
  KAFKA_CONTROLLER_QUORUM_VOTERS: 1@kafka1:9093,2@kafka2:9093,3@kafka3:9093
  KAFKA_CONTROLLER_LISTENER_NAMES: CONTROLLER
  KAFKA_LISTENERS: PLAINTEXT://:19092,HOST://:9092,CONTROLLER://:9093
  KAFKA_LISTENER_SECURITY_PROTOCOL_MAP: CONTROLLER:PLAINTEXT,PLAINTEXT:PLAINTEXT,HOST:PLAINTEXT
  KAFKA_GROUP_INITIAL_REBALANCE_DELAY_MS: 0

services:
  kafka1:
    image: apache/kafka:4.0.0
    ports: ['${KAFKA_PORT}:9092']
    environment:
      <<: *node
      KAFKA_NODE_ID: 1
      KAFKA_ADVERTISED_LISTENERS: PLAINTEXT://kafka1:19092,HOST://localhost:${KAFKA_PORT}
  kafka2:
    image: apache/kafka:4.0.0
    depends_on: [kafka1]
    ports: ['${KAFKA_2_PORT}:9092']
    environment:
      <<: *node
      KAFKA_NODE_ID: 2
      KAFKA_ADVERTISED_LISTENERS: PLAINTEXT://kafka2:19092,HOST://localhost:${KAFKA_2_PORT}
  kafka3:
    image: apache/kafka:4.0.0
    depends_on: [kafka2]
    ports: ['${KAFKA_3_PORT}:9092']
    environment:
      <<: *node
      KAFKA_NODE_ID: 3
      KAFKA_ADVERTISED_LISTENERS: PLAINTEXT://kafka3:19092,HOST://localhost:${KAFKA_3_PORT}
  init:
    image: apache/kafka:4.0.0
    depends_on: [kafka1, kafka2, kafka3]
    entrypoint: [/bin/bash, -c]
    command:
      - |
        until /opt/kafka/bin/kafka-topics.sh --bootstrap-server kafka1:19092 --create --if-not-exists \
          --topic orders --partitions 6 --replication-factor 3 --config min.insync.replicas=2; do
          sleep 0.5
        done
