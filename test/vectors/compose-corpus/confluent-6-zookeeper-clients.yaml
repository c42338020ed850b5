x-expect:
  release: '2.8'
  brokers: { '1': KAFKA_PORT }
  topics:
    customers: { partitions: 2, configs: { cleanup.policy: compact } }
  registry: { compatibility: BACKWARD, subjects: [] }

services:
  zookeeper:
    image: confluentinc/cp-zookeeper:6.2.1
    environment: { ZOOKEEPER_CLIENT_PORT: 32181 }
  kafka:
    image: confluentinc/cp-kafka:6.2.1
    depends_on: [zookeeper]
    ports: ['${KAFKA_PORT}:${KAFKA_PORT}']
    environment:
      KAFKA_BROKER_ID: 1
      KAFKA_ZOOKEEPER_CONNECT: zookeeper:32181
      KAFKA_ADVERTISED_LISTENERS: PLAINTEXT://kafka:9092,HOST://localhost:${KAFKA_PORT}
      KAFKA_LISTENER_SECURITY_PROTOCOL_MAP: PLAINTEXT:PLAINTEXT,HOST:PLAINTEXT
      KAFKA_OFFSETS_TOPIC_REPLICATION_FACTOR: 1
      KAFKA_GROUP_INITIAL_REBALANCE_DELAY_MS: 0
  registry:
    image: confluentinc/cp-schema-registry:6.2.1
    depends_on: [zookeeper]
    ports: ['${REGISTRY_PORT}:8081']
    environment:
      SCHEMA_REGISTRY_HOST_NAME: registry
      SCHEMA_REGISTRY_KAFKASTORE_CONNECTION_URL: zookeeper:32181
  setup:
    image: confluentinc/cp-kafka:6.2.1
    depends_on: [kafka]
    command: "bash -c 'cub zk-ready zookeeper:32181 60 && \
      cub kafka-ready -z zookeeper:32181 1 60 && \
      kafka-topics --zookeeper zookeeper:32181 --create --topic customers --partitions 2 --replication-factor 1 --config cleanup.policy=compact'"
