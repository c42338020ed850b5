import { readFileSync } from 'node:fs'
import { messageOf } from '../src/base/errors.ts'
import { parsePropertiesText, decodeConfigText } from '../src/base/properties-text.ts'
import type { Properties } from '../src/client/index.ts'
import type { ParsedOptions } from './options/option-parser.ts'
import type { Connection } from './tool-admin.ts'
import { ToolError } from './tool-errors.ts'

/**
 * A properties file, read as Kafka's tools read it. Throws `ToolError` with the path as its message when there is no
 * such file.
 */
export function readProperties(path: string): Properties {
  let text: string
  try {
    text = decodeConfigText(readFileSync(path))
  } catch (error) {
    const code = (error as NodeJS.ErrnoException).code
    if (code === 'ENOENT') throw new ToolError(path, 'java.nio.file.NoSuchFileException')
    if (code === 'EACCES') throw new ToolError(path, 'java.nio.file.AccessDeniedException')
    if (code === 'EISDIR') throw new ToolError('Is a directory', 'java.io.IOException')
    throw new ToolError(messageOf(error), 'java.io.IOException')
  }
  return parsePropertiesText(text)
}

/** `--bootstrap-server` and `--command-config`, which nearly every tool has. */
export function brokersOf(options: ParsedOptions): Connection {
  const file = options.value('command-config')
  return {
    to: 'brokers',
    servers: options.value('bootstrap-server') ?? '',
    properties: file === null ? {} : readProperties(file),
  }
}

/** A file's text without its byte order mark. Throws `ToolError` with Kafka's message. */
export function readTextFile(path: string): string {
  try {
    return decodeConfigText(readFileSync(path))
  } catch (error) {
    throw new ToolError(`Unable to read file ${path}`, 'java.io.IOException', { cause: error })
  }
}
