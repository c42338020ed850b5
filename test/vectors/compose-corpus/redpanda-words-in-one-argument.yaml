x-expect:
  release: '4.4'
  brokers: { '0': KAFKA_PORT }

services:
  redpanda:
    image: docker.redpanda.com/redpandadata/redpanda:v23.3.5
    ports: ['${KAFKA_PORT}:19092']
    command:
      - redpanda start
      - --smp 1
      - --overprovisioned
      - --kafka-addr internal://0.0.0.0:9092,external://0.0.0.0:19092
      - --advertise-kafka-addr internal://redpanda:9092,external://localhost:${KAFKA_PORT}
