x-expect:
  release: '2.8'
  brokers: { '1001': KAFKA_PORT }
  topics:
    orders: { partitions: 3 }
    customers: { partitions: 1, configs: { cleanup.policy: compact } }

services:
  zookeeper:
    image: wurstmeister/zookeeper
    ports: ['2181']
  kafka:
    image: wurstmeister/kafka:2.13-2.8.1
    ports: ['${KAFKA_PORT}:9092']
    volumes: ['./kafka-logs:/kafka']
    environment:
      KAFKA_ZOOKEEPER_CONNECT: zookeeper:2181
      KAFKA_ADVERTISED_HOST_NAME: 127.0.0.1
      KAFKA_ADVERTISED_PORT: ${KAFKA_PORT}
      KAFKA_CREATE_TOPICS: orders:3:1,customers:1:1:compact
