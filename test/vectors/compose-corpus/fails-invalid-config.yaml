x-run: { up: --wait }
x-error: num.partitions

services:
  kafka:
    extends: { file: common/apache.yaml, service: kafka }
    environment:
      KAFKA_NUM_PARTITIONS: three
