#!/bin/sh
# Linked as kafka-TOOL and kafka-TOOL.sh, for scripts that were written for other images.
name=$(basename "$0" .sh)
exec kafkette "${name#kafka-}" "$@"
