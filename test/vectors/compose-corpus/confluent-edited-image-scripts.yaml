x-expect:
  release: '3.2'
  brokers: { '1': KAFKA_PORT }

services:
  kafka:
    extends: { file: common/confluent.yaml, service: kafka }
    image: confluentinc/cp-kafka:7.2.1
    volumes: ['./files/without-zookeeper.sh:/tmp/without-zookeeper.sh']
    command: bash -c 'sh /tmp/without-zookeeper.sh && /etc/confluent/docker/run'
