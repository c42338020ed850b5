x-expect:
  release: '4.4'
  brokers: { '0': KAFKA_PORT }
  topics:
    orders: { partitions: 3, configs: { retention.ms: '600000' }, records: [two books] }
  registry: { compatibility: BACKWARD, subjects: [orders-value] }
  uiStatus: 200

services:
  redpanda:
    image: redpandadata/redpanda:v24.2.7
    ports: ['${KAFKA_PORT}:19092', '${REGISTRY_PORT}:8081']
    command: >-
      redpanda start --mode dev-container --smp 1 --memory 512M --node-id 0 --check=false
      --kafka-addr internal://0.0.0.0:9092,external://0.0.0.0:19092
      --advertise-kafka-addr internal://redpanda:9092,external://localhost:${KAFKA_PORT}
      --schema-registry-addr 0.0.0.0:8081
    healthcheck:
      test: [CMD-SHELL, "rpk cluster health | grep -E 'Healthy:.+true' || exit 1"]
      interval: 1s
      retries: 60
  console:
    image: redpandadata/console:v2.7.2
    depends_on: [redpanda]
    ports: ['${UI_PORT}:8080']
    entrypoint: /bin/sh
    command: -c 'echo "$$CONSOLE_CONFIG" > /tmp/config.yml; /app/console'
    environment:
      CONFIG_FILEPATH: /tmp/config.yml
      CONSOLE_CONFIG: |
        kafka:
          brokers: ["redpanda:9092"]
  topics:
    image: redpandadata/redpanda:v24.2.7
    depends_on:
      redpanda: { condition: service_healthy }
    # The image's entry point is rpk.
    command: topic create orders -p 3 -c retention.ms=600000 -X brokers=redpanda:9092
  seed:
    image: redpandadata/redpanda:v24.2.7
    depends_on:
      topics: { condition: service_completed_successfully }
    volumes: ['./files:/files:ro']
    entrypoint: [bash, -ec]
    command:
      - |
        rpk registry schema create orders-value --schema /files/order.avsc -X registry.hosts=redpanda:8081
        echo 'two books' | rpk topic produce orders --brokers redpanda:9092
