x-expect:
  release: '4.4'
  brokers: { '1': KAFKA_PORT }
  clusterId: Zm9ydHktdHdvLWJyb2tlcg
  brokerConfigs: { num.partitions: '3', auto.create.topics.enable: 'false' }

services:
  broker:
    image: apache/kafka:latest
    container_name: broker
    restart: unless-stopped
    ports: ['127.0.0.1:${KAFKA_PORT}:9092']
    environment:
      - CLUSTER_ID=Zm9ydHktdHdvLWJyb2tlcg
      - KAFKA_NODE_ID=1
      - KAFKA_PROCESS_ROLES=broker,controller
      - KAFKA_LISTENERS=PLAINTEXT://0.0.0.0:9092,CONTROLLER://localhost:9093
      - KAFKA_ADVERTISED_LISTENERS=PLAINTEXT://localhost:${KAFKA_PORT}
      - KAFKA_CONTROLLER_LISTENER_NAMES=CONTROLLER
      - KAFKA_CONTROLLER_QUORUM_VOTERS=1@localhost:9093
      - KAFKA_OFFSETS_TOPIC_REPLICATION_FACTOR=1
      - KAFKA_GROUP_INITIAL_REBALANCE_DELAY_MS=0
      - KAFKA_NUM_PARTITIONS=3
      - KAFKA_AUTO_CREATE_TOPICS_ENABLE=false
