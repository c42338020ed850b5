x-expect:
  release: '4.0'
  brokers: { '1': KAFKA_PORT }
  topics:
    orders: { partitions: 2 }

services:
  kafka:
    extends: { file: common/apache.yaml, service: kafka }
    command:
      - bash
      - -c
      - |
        /etc/kafka/docker/run &
        topics="/opt/kafka/bin/kafka-topics.sh --bootstrap-server localhost:29092"
        until $$topics --list; do sleep 0.5; done
        $$topics --create --topic orders --partitions 2
        wait
