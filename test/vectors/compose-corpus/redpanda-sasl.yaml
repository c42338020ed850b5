x-run:
  sasl: { mechanism: scram-sha-256, username: admin, password: admin-password }
x-expect:
  release: '4.4'
  brokers: { '0': KAFKA_PORT }
  topics:
    orders: { partitions: 2 }

services:
  redpanda:
    image: redpandadata/redpanda:v24.3.1
    ports: ['${KAFKA_PORT}:19092']
    environment:
      RP_BOOTSTRAP_USER: admin:admin-password
    command:
      - redpanda
      - start
      - --mode=dev-container
      - --kafka-addr=internal://0.0.0.0:9092,external://0.0.0.0:19092
      - --advertise-kafka-addr=internal://redpanda:9092,external://localhost:${KAFKA_PORT}
      - --set
      - redpanda.enable_sasl=true
      - --set
      - redpanda.superusers=["admin"]
    healthcheck:
      test: [CMD, curl, -f, 'http://localhost:9644/v1/status/ready']
      interval: 1s
      retries: 60
  topics:
    image: redpandadata/redpanda:v24.3.1
    depends_on:
      redpanda: { condition: service_healthy }
    environment:
      RPK_BROKERS: redpanda:9092
      RPK_USER: admin
      RPK_PASS: admin-password
      RPK_SASL_MECHANISM: SCRAM-SHA-256
    entrypoint: [rpk, topic, create, orders, --partitions, '2']
