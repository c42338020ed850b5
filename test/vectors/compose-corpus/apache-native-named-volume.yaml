x-run: { up: --wait }
x-expect:
  release: '4.1'
  brokers: { '1': KAFKA_PORT }

services:
  kafka:
    extends: { file: common/apache.yaml, service: kafka }
    image: apache/kafka-native:4.1.0
    environment:
      KAFKA_LOG_DIRS: /var/lib/kafka/data
    volumes: ['kafka-data:/var/lib/kafka/data']
    healthcheck:
      test: nc -z localhost 9092 || exit 1

volumes:
  kafka-data:
    driver: local
