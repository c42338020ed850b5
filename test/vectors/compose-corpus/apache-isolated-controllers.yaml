x-expect:
  release: '3.9'
  brokers: { '4': KAFKA_PORT, '5': KAFKA_2_PORT }

x-node: &node
  KAFKA_CONTROLLER_QUORUM_VOTERS: 1@controller-1:9093,2@controller-2:9093,3@controller-3:9093
  KAFKA_CONTROLLER_LISTENER_NAMES: CONTROLLER
x-controller: &controller
  <<: *node
  KAFKA_PROCESS_ROLES: controller
  KAFKA_LISTENERS: CONTROLLER://:9093
x-broker: &broker
  <<: *node
  KAFKA_PROCESS_ROLES: broker
  KAFKA_LISTENERS: PLAINTEXT://:19092,HOST://:9092
  KAFKA_LISTENER_SECURITY_PROTOCOL_MAP: CONTROLLER:PLAINTEXT,PLAINTEXT:PLAINTEXT,HOST:PLAINTEXT
  KAFKA_OFFSETS_TOPIC_REPLICATION_FACTOR: 2
  KAFKA_GROUP_INITIAL_REBALANCE_DELAY_MS: 0

services:
  controller-1:
    image: &image apache/kafka:3.9.0
    environment: { <<: *controller, KAFKA_NODE_ID: 1 }
  controller-2:
    image: *image
    environment: { <<: *controller, KAFKA_NODE_ID: 2 }
  controller-3:
    image: *image
    environment: { <<: *controller, KAFKA_NODE_ID: 3 }
  broker-1:
    image: *image
    depends_on: [controller-1, controller-2, controller-3]
    ports: ['${KAFKA_PORT}:9092']
    environment:
      <<: *broker
      KAFKA_NODE_ID: 4
      KAFKA_ADVERTISED_LISTENERS: PLAINTEXT://broker-1:19092,HOST://localhost:${KAFKA_PORT}
  broker-2:
    image: *image
    depends_on: [controller-1, controller-2, controller-3]
    ports: ['${KAFKA_2_PORT}:9092']
    environment:
      <<: *broker
      KAFKA_NODE_ID: 5
      KAFKA_ADVERTISED_LISTENERS: PLAINTEXT://broker-2:19092,HOST://localhost:${KAFKA_2_PORT}
