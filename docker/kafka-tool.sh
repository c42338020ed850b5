#!/bin/sh
# Linked as /opt/kafka/bin/kafka-TOOL.sh, which health checks and setup scripts for apache/kafka call.
name=$(basename "$0" .sh)
exec kafkette "${name#kafka-}" "$@"
