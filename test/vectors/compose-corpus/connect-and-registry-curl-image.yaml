x-expect:
  release: '3.7'
  brokers: { '1': KAFKA_PORT }
  topics:
    orders: { partitions: 1, records: [one lamp, two books] }
  connectors: { orders-source: [RUNNING, RUNNING] }
  registry: { compatibility: BACKWARD, subjects: [orders-value] }

services:
  kafka:
    extends: { file: common/confluent.yaml, service: kafka }
  registry:
    extends: { file: common/confluent.yaml, service: registry }
    depends_on:
      kafka: { condition: service_healthy }
    healthcheck:
      test: [CMD, curl, -f, 'http://localhost:8081/subjects']
      interval: 1s
      retries: 60
  connect:
    extends: { file: common/confluent.yaml, service: connect }
    depends_on:
      kafka: { condition: service_healthy }
      registry: { condition: service_started }
    volumes: ['./files:/data']
    healthcheck:
      test: [CMD-SHELL, 'curl --fail --silent http://localhost:8083/connectors || exit 1']
      interval: 1s
      retries: 60
  create-connector:
    image: curlimages/curl:8.10.1
    depends_on:
      connect: { condition: service_healthy }
    volumes: ['./files/orders-source.json:/source.json:ro']
    # The image's entry point is curl.
    command: [-fsS, -H, 'Content-Type: application/json', -d, '@/source.json', 'http://connect:8083/connectors']
  register-schema:
    image: curlimages/curl:latest
    restart: 'no'
    depends_on:
      registry: { condition: service_healthy }
    entrypoint: [/bin/sh, -c]
    command:
      - >
        curl -fsS -X POST -H 'Content-Type: application/vnd.schemaregistry.v1+json'
        --data '{"schema": "\"string\""}' http://registry:8081/subjects/orders-value/versions
