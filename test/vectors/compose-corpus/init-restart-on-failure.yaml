# The first run of the script creates one topic and fails. The second creates the other.
x-expect:
  release: '3.7'
  brokers: { '1': KAFKA_PORT }
  topics:
    orders: { partitions: 1 }
    payments: { partitions: 1 }

services:
  kafka:
    extends: { file: common/confluent.yaml, service: kafka }
  init:
    image: confluentinc/cp-kafka:7.7.1
    restart: on-failure:3
    depends_on:
      kafka: { condition: service_healthy }
    command:
      - bash
      - -c
      - |
        topics="kafka-topics --bootstrap-server kafka:29092"
        if $$topics --list | grep -q orders; then
          $$topics --create --topic payments
        else
          $$topics --create --topic orders
          exit 1
        fi
