x-expect:
  release: '3.7'
  brokers: { '1': KAFKA_PORT }
  topics:
    orders: { partitions: 1, records: [one lamp, two books] }
    customers: { partitions: 1, records: ['7=gold'] }

services:
  kafka:
    extends: { file: common/confluent.yaml, service: kafka }
  orders:
    image: edenhill/kcat:1.7.1
    depends_on:
      kafka: { condition: service_healthy }
    volumes: ['./files/orders.txt:/orders.txt']
    # The image's entry point is kcat.
    command: -b kafka:29092 -t orders -P -l /orders.txt
  customers:
    image: confluentinc/cp-kcat:7.7.1
    depends_on: [kafka]
    entrypoint:
      - /bin/bash
      - -c
      - |
        until kcat -b kafka:29092 -L; do sleep 0.5; done
        echo '7:gold' | kcat -b kafka:29092 -t customers -K: -P
        tail -f /dev/null
