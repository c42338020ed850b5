# The broker starts last. The registry and the script wait for it.
x-expect:
  release: '3.7'
  brokers: { '1': KAFKA_PORT }
  registry: { compatibility: BACKWARD, subjects: [orders-key] }

services:
  schemas:
    image: alpine:3.20
    command:
      - sh
      - -c
      - |
        until wget -q -O /dev/null http://registry:8081/subjects; do sleep 0.5; done
        wget -q -O - --header 'Content-Type: application/json' --post-data '{"schema": "\"long\""}' \
          http://registry:8081/subjects/orders-key/versions
  registry:
    extends: { file: common/confluent.yaml, service: registry }
    restart: on-failure
  kafka:
    extends: { file: common/confluent.yaml, service: kafka }
    depends_on: [registry]
