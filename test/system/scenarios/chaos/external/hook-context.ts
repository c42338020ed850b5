import { spawnSync } from 'node:child_process'
import { mkdtempSync, readFileSync, rmSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { expect, onTestFinished } from 'vitest'
import type { Sink } from '../../../../../scenarios/chaos/external/external-types.ts'
import type { HookContext } from '../../../../../scenarios/chaos/external/hook-command.ts'
import { openSink, type OpenSink } from '../../../../../scenarios/chaos/external/sink.ts'
import { eventually, PATIENCE_MS } from '../../../../support/eventually.ts'

export const isWindows = process.platform === 'win32'

export function hookContext(changes: Partial<HookContext> = {}): HookContext {
  return {
    cluster: () => ({ bootstrapServers: 'localhost:1' }) as ReturnType<HookContext['cluster']>,
    run: () => ({ seed: 7 }) as ReturnType<HookContext['run']>,
    env: {},
    timeoutMs: PATIENCE_MS,
    signal: new AbortController().signal,
    ...changes,
  }
}

export async function openTestSink(sink: Sink, changes?: Partial<HookContext>): Promise<OpenSink> {
  const opened = await openSink(sink, hookContext(changes))
  onTestFinished(() => opened.close())
  return opened
}

export function temporaryFile(name: string): string {
  const directory = mkdtempSync(join(tmpdir(), 'kafkette-hook-'))
  onTestFinished(() => rmSync(directory, { recursive: true, force: true }))
  return join(directory, name)
}

/** A file to which a command writes the ID of a process that must not survive. */
export class PidFile {
  readonly path = temporaryFile('pid')

  read(): Promise<string> {
    return eventually(() => {
      const text = readFileSync(this.path, 'utf8')
      expect(text).toMatch(/^\d+\n$/)
      return text.trim()
    })
  }

  /** In a container without an init process, an orphan remains a zombie. */
  async expectEnded(): Promise<void> {
    const args = ['-o', 'stat=', '-p', await this.read()]
    await eventually(() => expect(String(spawnSync('ps', args).stdout)).toMatch(/^\s*(Z|$)/))
  }
}
