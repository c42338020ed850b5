x-expect:
  release: '4.0'
  brokers: { '1': KAFKA_PORT }
  brokerConfigs: { broker.rack: rack-kafka, num.partitions: '6' }

services:
  kafka:
    extends: { file: common/confluent.yaml, service: kafka }
    image: confluentinc/cp-server:8.0.0
    environment:
      KAFKA_CONFLUENT_LICENSE_TOPIC_REPLICATION_FACTOR: 1
      KAFKA_CONFLUENT_BALANCER_ENABLE: 'false'
      KAFKA_JMX_PORT: 9101
    entrypoint: /bin/bash
    command: -c 'export KAFKA_BROKER_RACK=rack-$$HOSTNAME KAFKA_NUM_PARTITIONS=$$((2 * 3)); exec /etc/confluent/docker/run'
