x-expect:
  release: '3.9'
  brokers: { '3': KAFKA_PORT }
  brokerConfigs: { num.partitions: '4' }
  registry: { compatibility: FULL, subjects: [] }

services:
  kafka:
    image: bitnamilegacy/kafka:3.9.0
    ports: ['${KAFKA_PORT}:9094']
    env_file:
      - files/bitnami.env
      - { path: files/local.env, required: false }
    environment:
      KAFKA_CFG_NUM_PARTITIONS: 4
  registry:
    image: bitnami/schema-registry:7.8
    depends_on: [kafka]
    ports: ['${REGISTRY_PORT}:8081']
    environment:
      - SCHEMA_REGISTRY_LISTENERS=http://0.0.0.0:8081
      - SCHEMA_REGISTRY_KAFKA_BROKERS=PLAINTEXT://kafka:9092
      - SCHEMA_REGISTRY_AVRO_COMPATIBILY_LEVEL=full
