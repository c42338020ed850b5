x-expect:
  release: '3.7'
  brokers: { '1': KAFKA_PORT }
  clusterId: c2hhcmVkLWluLXZvbHVtZQ

services:
  cluster-id:
    image: busybox
    volumes: ['cluster:/cluster']
    command: sh -c '[ -f /cluster/id ] || echo c2hhcmVkLWluLXZvbHVtZQ > /cluster/id'
  kafka:
    extends: { file: common/confluent.yaml, service: kafka }
    depends_on:
      cluster-id: { condition: service_completed_successfully }
    volumes: ['cluster:/cluster']
    command: bash -c 'export CLUSTER_ID=$$(cat /cluster/id) && exec /etc/confluent/docker/run'

volumes:
  cluster:
