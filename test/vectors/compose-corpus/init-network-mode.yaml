x-expect:
  release: '4.0'
  brokers: { '1': KAFKA_PORT }
  topics:
    orders: { partitions: 2 }

services:
  kafka:
    extends: { file: common/apache.yaml, service: kafka }
    environment:
      KAFKA_ADVERTISED_LISTENERS: INSIDE://localhost:29092,OUTSIDE://localhost:${KAFKA_PORT}
  init:
    image: apache/kafka:4.0.0
    network_mode: service:kafka
    working_dir: /opt/kafka/bin
    command: sh -c 'sleep 1; ./kafka-topics.sh --bootstrap-server localhost:29092 --create --topic orders --partitions 2'
