x-expect:
  release: '3.7'
  brokers: { '1': KAFKA_PORT }
  uiStatus: 200

services:
  kafdrop:
    image: obsidiandynamics/kafdrop
    restart: on-failure
    ports: ['${UI_PORT}:9000']
    environment: { KAFKA_BROKERCONNECT: 'kafka:29092' }
  akhq:
    image: tchiotludo/akhq:0.25.1
    environment:
      AKHQ_CONFIGURATION: |
        akhq: { connections: { local: { properties: { bootstrap.servers: "kafka:29092" } } } }
  kafbat:
    image: ghcr.io/kafbat/kafka-ui:v1.1.0
    environment: { DYNAMIC_CONFIG_ENABLED: 'true' }
  kafka:
    extends: { file: common/confluent.yaml, service: kafka }
    depends_on: [kafdrop]
