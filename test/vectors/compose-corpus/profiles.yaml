x-run: { options: --profile seed }
x-expect:
  release: '4.0'
  brokers: { '1': KAFKA_PORT }
  topics:
    orders: { partitions: 1 }

include: [common/apache.yaml]

services:
  seed:
    image: apache/kafka:4.0.0
    profiles: [seed]
    depends_on:
      kafka: { condition: service_healthy }
    command: /opt/kafka/bin/kafka-topics.sh --bootstrap-server kafka:29092 --create --topic orders
  demo:
    image: apache/kafka:4.0.0
    profiles: [demo]
    depends_on: [kafka]
    command: /opt/kafka/bin/kafka-topics.sh --bootstrap-server kafka:29092 --create --topic demo
  application:
    build: .
    profiles: [application]
