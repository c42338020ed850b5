# No service has depends_on. The images and the script wait for what they need.
x-expect:
  release: '3.3'
  brokers: { '1': KAFKA_PORT, '2': KAFKA_2_PORT, '3': KAFKA_3_PORT }
  topics:
    orders: { partitions: 3, replicas: 3 }

x-broker: &broker
  KAFKA_ZOOKEEPER_CONNECT: zoo:2181
  KAFKA_LISTENERS: INTERNAL://:19092,EXTERNAL://:9092
  KAFKA_LISTENER_SECURITY_PROTOCOL_MAP: INTERNAL:PLAINTEXT,EXTERNAL:PLAINTEXT
  KAFKA_INTER_BROKER_LISTENER_NAME: INTERNAL
  KAFKA_GROUP_INITIAL_REBALANCE_DELAY_MS: 0

services:
  create-topics:
    image: confluentinc/cp-kafka:7.3.2
    command: >
      bash -c 'cub kafka-ready -b kafka1:19092 3 60 &&
      kafka-topics --bootstrap-server kafka1:19092 --create --topic orders --partitions 3 --replication-factor 3'
    environment: { KAFKA_BROKER_ID: ignored, KAFKA_ZOOKEEPER_CONNECT: ignored }
  kafka1:
    image: confluentinc/cp-kafka:7.3.2
    ports: ['${KAFKA_PORT}:9092']
    environment:
      <<: *broker
      KAFKA_BROKER_ID: 1
      KAFKA_ADVERTISED_LISTENERS: INTERNAL://kafka1:19092,EXTERNAL://${DOCKER_HOST_IP:-127.0.0.1}:${KAFKA_PORT}
  kafka2:
    image: confluentinc/cp-kafka:7.3.2
    ports: ['${KAFKA_2_PORT}:9092']
    environment:
      <<: *broker
      KAFKA_BROKER_ID: 2
      KAFKA_ADVERTISED_LISTENERS: INTERNAL://kafka2:19092,EXTERNAL://${DOCKER_HOST_IP:-127.0.0.1}:${KAFKA_2_PORT}
  kafka3:
    image: confluentinc/cp-kafka:7.3.2
    ports: ['${KAFKA_3_PORT}:9092']
    environment:
      <<: *broker
      KAFKA_BROKER_ID: 3
      KAFKA_ADVERTISED_LISTENERS: INTERNAL://kafka3:19092,EXTERNAL://${DOCKER_HOST_IP:-127.0.0.1}:${KAFKA_3_PORT}
  zoo:
    image: zookeeper:3.8
