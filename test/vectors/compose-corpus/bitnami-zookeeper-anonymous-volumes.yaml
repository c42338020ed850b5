version: '2'
x-expect:
  release: '2.8'
  brokers: { '1': KAFKA_PORT }

services:
  zookeeper:
    image: bitnami/zookeeper:3.8
    ports: ['${ZOOKEEPER_PORT}:2181']
    volumes: [/bitnami/zookeeper]
    environment: [ALLOW_ANONYMOUS_LOGIN=yes]
  kafka:
    image: bitnami/kafka:2.8.1
    depends_on: [zookeeper]
    restart: always
    ports: ['${KAFKA_PORT}:9092']
    volumes: [/bitnami/kafka]
    logging: { driver: none }
    environment:
      - KAFKA_BROKER_ID=1
      - KAFKA_CFG_ZOOKEEPER_CONNECT=zookeeper:2181
      - KAFKA_CFG_LISTENERS=PLAINTEXT://:9092
      - KAFKA_CFG_ADVERTISED_LISTENERS=PLAINTEXT://127.0.0.1:${KAFKA_PORT}
      - KAFKA_CFG_GROUP_INITIAL_REBALANCE_DELAY_MS=0
      - ALLOW_PLAINTEXT_LISTENER=yes
