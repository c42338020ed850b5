x-expect:
  release: '3.6'
  brokers: { '1': KAFKA_PORT }

services:
  kafka:
    image: confluentinc/confluent-local:7.6.0
    platform: linux/amd64
    mem_limit: 1g
    ulimits: { nofile: { soft: 65536, hard: 65536 } }
    stop_grace_period: 5s
    tmpfs: [/tmp]
    ports: ['${KAFKA_PORT}:9092']
    environment:
      KAFKA_ADVERTISED_LISTENERS: PLAINTEXT://localhost:29092,PLAINTEXT_HOST://localhost:${KAFKA_PORT}
