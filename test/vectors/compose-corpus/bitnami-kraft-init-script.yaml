x-expect:
  release: '3.7'
  brokers: { '0': KAFKA_PORT }
  topics:
    orders: { partitions: 3 }
    payments: { partitions: 1 }

services:
  kafka:
    image: docker.io/bitnami/kafka:3.7
    ports: ['${KAFKA_PORT}:9094']
    volumes: ['kafka_data:/bitnami']
    environment:
      - KAFKA_CFG_NODE_ID=0
      - KAFKA_CFG_PROCESS_ROLES=controller,broker
      - KAFKA_CFG_CONTROLLER_QUORUM_VOTERS=0@kafka:9093
      - KAFKA_CFG_CONTROLLER_LISTENER_NAMES=CONTROLLER
      - KAFKA_CFG_LISTENERS=PLAINTEXT://:9092,CONTROLLER://:9093,EXTERNAL://:9094
      - KAFKA_CFG_ADVERTISED_LISTENERS=PLAINTEXT://kafka:9092,EXTERNAL://localhost:${KAFKA_PORT}
      - KAFKA_CFG_LISTENER_SECURITY_PROTOCOL_MAP=CONTROLLER:PLAINTEXT,EXTERNAL:PLAINTEXT,PLAINTEXT:PLAINTEXT
      - KAFKA_CFG_GROUP_INITIAL_REBALANCE_DELAY_MS=0
    healthcheck:
      test: [CMD-SHELL, 'kafka-topics.sh --bootstrap-server 127.0.0.1:9092 --list']
      interval: 1s
      timeout: 20s
      retries: 60
      start_period: 5s
  init:
    image: docker.io/bitnami/kafka:3.7
    init: true
    depends_on:
      kafka: { condition: service_healthy }
    environment: { BROKER: 'kafka:9092', TOPICS: 'orders:3 payments:1' }
    volumes: ['./files/create-topics.sh:/create-topics.sh:ro']
    command: [/bin/bash, /create-topics.sh]

volumes:
  kafka_data:
