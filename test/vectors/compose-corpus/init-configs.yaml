x-expect:
  release: '4.0'
  brokers: { '1': KAFKA_PORT }
  topics:
    orders: { partitions: 1, records: [one lamp, two books] }

services:
  kafka:
    extends: { file: common/apache.yaml, service: kafka }
  seed:
    image: apache/kafka:4.0.0
    depends_on:
      kafka: { condition: service_healthy }
    configs:
      - orders
      - { source: script, target: /scripts/seed.sh, mode: 0555 }
    entrypoint: /scripts/seed.sh

configs:
  orders: { file: ./files/orders.txt }
  script:
    content: |
      #!/bin/sh
      cd /opt/kafka/bin
      ./kafka-topics.sh --bootstrap-server kafka:29092 --create --topic orders
      ./kafka-console-producer.sh --bootstrap-server kafka:29092 --topic orders < /orders
