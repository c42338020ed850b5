x-expect:
  release: '4.0'
  brokers: { '1': KAFKA_PORT }
  topics:
    orders: { partitions: 1, records: [two books] }

services:
  wait-for-kafka:
    image: busybox:1.36
    command: sh -c 'until nc -z kafka 29092; do sleep 0.5; done'
  kafka:
    extends: { file: common/apache.yaml, service: kafka }
    depends_on:
      wait-for-kafka: { condition: service_started }
  seed:
    image: apache/kafka:4.0.0
    depends_on:
      wait-for-kafka: { condition: service_completed_successfully }
    command: bash -c 'echo two books | /opt/kafka/bin/kafka-console-producer.sh --bootstrap-server kafka:29092 --topic orders'
