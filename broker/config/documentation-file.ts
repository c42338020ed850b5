import { createRequire } from 'node:module'

export function readDocumentationFile(): unknown {
  return createRequire(import.meta.url)('./config-documentation.json')
}
