x-expect:
  release: '3.7'
  brokers: { '1': KAFKA_PORT }
  topics:
    orders: { partitions: 1, records: [one lamp, two books] }
  connectors: { orders-source: [RUNNING, RUNNING] }

services:
  kafka:
    extends: { file: common/confluent.yaml, service: kafka }
  connect:
    extends: { file: common/confluent.yaml, service: connect }
    depends_on: [kafka]
    volumes: ['./files:/data']
    command:
      - bash
      - -c
      - |
        /etc/confluent/docker/run &
        while [ "$$(curl -s -o /dev/null -w '%{http_code}' localhost:8083/connectors)" != 200 ]; do
          echo "$$(date) The worker is not ready"
          sleep 0.5
        done
        curl -s -H 'Content-Type: application/json' -d @/data/orders-source.json localhost:8083/connectors
        sleep infinity
