x-run:
  sasl: { mechanism: plain, username: admin, password: admin-password }
x-expect:
  release: '3.7'
  brokers: { '1': KAFKA_PORT }
  topics:
    orders: { partitions: 1 }
  acls: ['User:shop ALLOW READ TOPIC orders', 'User:shop ALLOW WRITE TOPIC orders']

services:
  kafka:
    extends: { file: common/confluent.yaml, service: kafka }
    volumes: ['./files:/etc/kafka/secrets:ro']
    environment:
      KAFKA_OPTS: -Djava.security.auth.login.config=/etc/kafka/secrets/server-jaas.conf
      KAFKA_LISTENERS: INTERNAL://kafka:29092,CONTROLLER://kafka:29093,HOST://0.0.0.0:9092
      KAFKA_ADVERTISED_LISTENERS: INTERNAL://kafka:29092,HOST://localhost:${KAFKA_PORT}
      KAFKA_LISTENER_SECURITY_PROTOCOL_MAP: INTERNAL:SASL_PLAINTEXT,CONTROLLER:PLAINTEXT,HOST:SASL_PLAINTEXT
      KAFKA_INTER_BROKER_LISTENER_NAME: INTERNAL
      KAFKA_SASL_ENABLED_MECHANISMS: PLAIN
      KAFKA_SASL_MECHANISM_INTER_BROKER_PROTOCOL: PLAIN
      KAFKA_AUTHORIZER_CLASS_NAME: org.apache.kafka.metadata.authorizer.StandardAuthorizer
      KAFKA_SUPER_USERS: User:admin;User:ANONYMOUS
    healthcheck:
      test: kafka-topics --bootstrap-server kafka:29092 --command-config /etc/kafka/secrets/admin.properties --list
  acls:
    image: confluentinc/cp-kafka:7.7.1
    depends_on:
      kafka: { condition: service_healthy }
    secrets: [admin]
    entrypoint: [sh, -ec]
    command:
      - |
        login="--bootstrap-server kafka:29092 --command-config /run/secrets/admin"
        kafka-topics $$login --create --topic orders
        kafka-acls $$login --add --allow-principal User:shop --operation Read --operation Write --topic orders

secrets:
  admin: { file: ./files/admin.properties }
