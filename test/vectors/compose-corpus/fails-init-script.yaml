x-error: Unable to replicate the partition 3 time(s)

services:
  kafka:
    extends: { file: common/confluent.yaml, service: kafka }
  topics:
    image: confluentinc/cp-kafka:7.7.1
    depends_on:
      kafka: { condition: service_healthy }
    command: kafka-topics --bootstrap-server kafka:29092 --create --topic orders --replication-factor 3
  seed:
    image: confluentinc/cp-kafka:7.7.1
    depends_on:
      topics: { condition: service_completed_successfully }
    command: bash -c 'echo two books | kafka-console-producer --bootstrap-server kafka:29092 --topic orders'
