x-expect:
  release: '4.0'
  brokers: { '1': KAFKA_PORT }
  topics:
    orders: { partitions: 4 }

services:
  kafka:
    extends: { file: common/apache.yaml, service: kafka }
    post_start:
      - command: /opt/kafka/bin/kafka-topics.sh --bootstrap-server localhost:29092 --create --topic orders --partitions 4
