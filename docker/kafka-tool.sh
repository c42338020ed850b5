#!/bin/sh
# Linked as /opt/kafka/bin/kafka-TOOL.sh, for scripts that were written for apache/kafka.
name=$(basename "$0" .sh)
exec kafkette "${name#kafka-}" "$@"
