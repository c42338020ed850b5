x-expect:
  release: '3.7'
  brokers: { '1': KAFKA_PORT }
  connectors: {}

services:
  zookeeper:
    image: quay.io/debezium/zookeeper:${DEBEZIUM_VERSION:-2.7}
    expose: [2181, 2888, 3888]
  kafka:
    image: quay.io/debezium/kafka:${DEBEZIUM_VERSION:-2.7}
    links: [zookeeper]
    ports: ['${KAFKA_PORT}:9094']
    environment:
      - ZOOKEEPER_CONNECT=zookeeper:2181
      - KAFKA_LISTENERS=PLAINTEXT://0.0.0.0:9092,HOST://0.0.0.0:9094
      - KAFKA_ADVERTISED_LISTENERS=PLAINTEXT://kafka:9092,HOST://localhost:${KAFKA_PORT}
      - KAFKA_LISTENER_SECURITY_PROTOCOL_MAP=PLAINTEXT:PLAINTEXT,HOST:PLAINTEXT
      - KAFKA_GROUP_INITIAL_REBALANCE_DELAY_MS=0
  connect:
    image: quay.io/debezium/connect:${DEBEZIUM_VERSION:-2.7}
    links: ['kafka:queue']
    ports: ['${CONNECT_PORT}:8083']
    environment:
      - BOOTSTRAP_SERVERS=queue:9092
      - GROUP_ID=1
      - CONFIG_STORAGE_TOPIC=_connect-configs
      - OFFSET_STORAGE_TOPIC=_connect-offsets
      - STATUS_STORAGE_TOPIC=_connect-status
