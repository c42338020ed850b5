x-expect:
  release: '3.8'
  brokers: { '7': KAFKA_PORT }
  brokerConfigs: { num.partitions: '5' }

services:
  kafka:
    image: apache/kafka:3.8.1
    ports:
      - { target: 9092, published: '${KAFKA_PORT}', protocol: tcp }
    environment:
      KAFKA_ADVERTISED_LISTENERS: PLAINTEXT://localhost:${KAFKA_PORT}
    volumes:
      - type: bind
        source: ./files/server.properties
        target: /mnt/shared/config/server.properties
        read_only: true
