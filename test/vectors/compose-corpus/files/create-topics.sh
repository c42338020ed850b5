#!/bin/bash
set -euo pipefail

for topic in $TOPICS; do
  kafka-topics.sh --bootstrap-server "$BROKER" --create --if-not-exists \
    --topic "${topic%:*}" --partitions "${topic#*:}"
done
