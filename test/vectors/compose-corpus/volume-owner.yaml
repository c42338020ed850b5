x-expect:
  release: '4.0'
  brokers: { '1': KAFKA_PORT }

services:
  set-owner:
    image: busybox:latest
    user: root
    volumes: ['data:/data']
    command: chown -R 1000:1000 /data
  kafka:
    extends: { file: common/apache.yaml, service: kafka }
    user: '1000:1000'
    depends_on:
      set-owner: { condition: service_completed_successfully }
    environment: { KAFKA_LOG_DIRS: /data }
    volumes:
      - { type: volume, source: data, target: /data }

volumes:
  data:
