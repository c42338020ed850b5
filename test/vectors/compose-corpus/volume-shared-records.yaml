x-expect:
  release: '3.7'
  brokers: { '1': KAFKA_PORT }
  topics:
    orders: { partitions: 1, records: [order-1, order-2, order-3] }

services:
  kafka:
    extends: { file: common/confluent.yaml, service: kafka }
  generate:
    image: alpine
    volumes: ['seed:/out']
    command: [sh, -c, 'for i in 1 2 3; do echo order-$$i; done > /out/orders.txt']
  produce:
    image: confluentinc/cp-kafka:7.7.1
    depends_on:
      kafka: { condition: service_healthy }
      generate: { condition: service_completed_successfully }
    volumes: ['seed:/in:ro']
    command: bash -c 'kafka-console-producer --bootstrap-server kafka:29092 --topic orders < /in/orders.txt'

volumes:
  seed: {}
