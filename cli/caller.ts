// Adapts advice and warnings to a caller that does not write JavaScript.
import { LANGUAGES, setCallerLanguage } from '../fixture/base/caller-language.ts'
import { printWarning } from './print-problem.ts'

/** Each language package sets it for its engine. */
const VARIABLE = 'KAFKETTE_LANGUAGE'

export function adaptToCaller(): void {
  const wanted = process.env[VARIABLE] || 'shell'
  const language = LANGUAGES.find((name) => name === wanted)
  if (language === undefined) {
    printWarning(`${VARIABLE} is ignored: expected one of ${LANGUAGES.join(', ')}`)
  }

  setCallerLanguage(language ?? 'shell')
  printOwnWarnings()
}

/** Node's printer adds a process ID, and advises running `node --trace-warnings`. */
function printOwnWarnings(): void {
  const printers = process.listeners('warning')
  const nodeFlags = [...process.execArgv, process.env['NODE_OPTIONS']].join(' ')
  // Only Node's printer follows flags such as --disable-warning.
  if (printers.length === 0 || /--\w+[-_]warning/.test(nodeFlags)) return

  process.removeAllListeners('warning').on('warning', (warning) => {
    if (warning.name === 'KafketteWarning' && 'code' in warning) {
      printWarning(`[${String(warning.code)}] ${warning.message}`)
    } else {
      for (const print of printers) print(warning)
    }
  })
}
