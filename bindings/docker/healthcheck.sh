#!/bin/sh
# A node, worker or registry creates the ready file. `kafkette start` serves the control API once ready.
[ -f "${TMPDIR:-/tmp}/kafkette.ready" ] || exec node -e '
  fetch(process.argv[1]).then(({ ok }) => process.exit(ok ? 0 : 1), () => process.exit(1))
' "http://127.0.0.1:${KAFKETTE_CONTROL_PORT:-8080}/health"
