x-error: ${KAFKA_PORT}

services:
  kafka:
    extends: { file: common/apache.yaml, service: kafka }
  second-cluster:
    extends: { file: common/apache.yaml, service: kafka }
    environment:
      KAFKA_ADVERTISED_LISTENERS: INSIDE://second-cluster:29092,OUTSIDE://localhost:${KAFKA_PORT}
