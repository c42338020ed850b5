x-run: { up: --wait }
x-expect:
  release: '3.7'
  brokers: { '1': KAFKA_PORT }
  topics:
    orders: { partitions: 2 }

services:
  kafka:
    extends: { file: common/confluent.yaml, service: kafka }
    healthcheck:
      test: [CMD-SHELL, 'kafka-topics --bootstrap-server kafka:29092 --create --if-not-exists --topic orders --partitions 2']
