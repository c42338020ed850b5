import { createLogUpdate } from 'log-update'

const update = createLogUpdate(process.stderr)

/** Shows a temporary status line on a terminal. An empty string clears it. */
export function showProgress(what: string): void {
  if (!process.stderr.isTTY) return
  if (what === '') update.clear()
  else update(`${what} ...`)
}
