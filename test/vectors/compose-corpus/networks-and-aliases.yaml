name: shop
x-expect:
  release: '4.0'
  brokers: { '1': KAFKA_PORT }
  topics:
    by-alias: { partitions: 1 }
    by-container-name: { partitions: 1 }

services:
  kafka:
    extends: { file: common/apache.yaml, service: kafka }
    container_name: shop-broker
    environment:
      KAFKA_ADVERTISED_LISTENERS: INSIDE://events.internal:29092,OUTSIDE://localhost:${KAFKA_PORT}
    networks:
      front:
      back:
        aliases: [events.internal]
        ipv4_address: 172.28.0.10
  init:
    image: apache/kafka:4.0.0
    networks: [back]
    depends_on:
      kafka: { condition: service_healthy }
    command: >
      sh -c "/opt/kafka/bin/kafka-topics.sh --bootstrap-server events.internal:29092 --create --topic by-alias &&
             /opt/kafka/bin/kafka-topics.sh --bootstrap-server shop-broker:29092 --create --topic by-container-name"

networks:
  front: { driver: bridge, name: shop-front }
  back:
    ipam:
      config: [{ subnet: 172.28.0.0/24 }]
