import file from './config-documentation.json' with { type: 'json' }

export function readDocumentationFile(): unknown {
  return file
}
