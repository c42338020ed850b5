x-run: { up: --wait }
x-expect:
  release: '4.0'
  brokers: { '1': KAFKA_PORT }
  uiStatus: 200

services:
  kafka:
    extends: { file: common/apache.yaml, service: kafka }
  kafka-ui:
    image: provectuslabs/kafka-ui:latest
    depends_on:
      kafka: { condition: service_healthy }
    ports: ['${UI_PORT}:8080']
    environment:
      KAFKA_CLUSTERS_0_NAME: local
      KAFKA_CLUSTERS_0_BOOTSTRAPSERVERS: kafka:29092
    healthcheck:
      test: wget --no-verbose --tries=1 --spider http://localhost:8080/actuator/health
      interval: 1s
      retries: 60
