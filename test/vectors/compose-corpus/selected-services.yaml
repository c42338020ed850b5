x-run: { services: registry }
x-expect:
  release: '3.7'
  brokers: { '1': KAFKA_PORT }
  registry: { compatibility: NONE, subjects: [] }

services:
  postgres:
    image: postgres:17
    environment: { POSTGRES_PASSWORD: shop-password }
    volumes: ['database:/var/lib/postgresql/data']
  kafka:
    extends: { file: common/confluent.yaml, service: kafka }
  registry:
    extends: { file: common/confluent.yaml, service: registry }
    depends_on:
      kafka: { condition: service_healthy, restart: true }
    environment:
      SCHEMA_REGISTRY_SCHEMA_COMPATIBILITY_LEVEL: none

volumes:
  database:
