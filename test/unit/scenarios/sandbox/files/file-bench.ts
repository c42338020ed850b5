// A real directory, an overlay on it, and processes that record their effects.
import fs from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import type * as Sqlite from 'node:sqlite'
import { FileSystem } from '../../../../../scenarios/sandbox/files/file-system.ts'
import type { LocalEffect, Runtime } from '../../../../../scenarios/sandbox/runtime.ts'
import { SimWorld } from '../../../../../src/sim/sim-world.ts'

export class FileBench {
  readonly directory = fs.realpathSync(fs.mkdtempSync(join(tmpdir(), 'kafkette-overlay-')))
  readonly files = new FileSystem()
  readonly world: SimWorld
  readonly effects: LocalEffect[] = []
  readonly handles = new Set<object>()
  /** Faults by the summary of the effect. Each is injected once. */
  readonly faults = new Map<string, 'kill' | 'error'>()
  output = ''

  constructor(seed = 1) {
    this.world = new SimWorld({ seed })
  }

  get summaries(): string[] {
    return this.effects.map((effect) => effect.summary)
  }

  path(name: string): string {
    return join(this.directory, name)
  }

  start() {
    const { clock, network, random } = this.world.node('service').ports
    const exitListeners: (() => void)[] = []
    let isAlive = true

    function kill(): void {
      isAlive = false
      for (const listener of exitListeners) listener()
    }

    const runtime: Runtime = {
      clock,
      network,
      random,
      get isAlive() {
        return isAlive
      },
      cwd: () => this.directory,
      canReach: () => false,
      onExit: (listener) => void exitListeners.push(listener),
      print: (text) => void (this.output += text),
      escape(need) {
        throw new Error(`needs ${need}`)
      },
      openHandle: () => {
        const handle = {
          ref: () => void this.handles.add(handle),
          unref: () => void this.handles.delete(handle),
        }
        handle.ref()
        return handle
      },
      beforeEffect: (effect) => {
        const fault = this.faults.get(effect.summary)
        this.faults.delete(effect.summary)
        this.effects.push(effect)
        if (fault === 'kill') kill()
        if (!isAlive) throw new Error('killed')
        return fault === 'error' ? 'error' : 'proceed'
      },
    }

    const modules = this.files.modulesFor(runtime)
    const adapt = <Addon>(name: string, real: Addon) =>
      (modules[name]!() as (real: Addon) => Addon)(real)
    return {
      fs: modules.fs!() as typeof fs,
      sqlite: modules.sqlite!() as typeof Sqlite,
      adapt,
      kill,
    }
  }

  async finish<T>(promise: Promise<T>): Promise<T> {
    let isSettled = false
    void Promise.allSettled([promise]).then(() => (isSettled = true))
    await this.world.runUntilAsync(() => isSettled, 1000)
    return promise
  }

  [Symbol.dispose](): void {
    this.files.dispose()
    fs.rmSync(this.directory, { recursive: true })
  }
}

/** The names, link targets and contents under a path, and optionally its modes and times. */
export function snapshot(api: typeof fs, path: string, withMetadata = false): unknown {
  const stats = api.lstatSync(path)
  const metadata = withMetadata ? [stats.mode, stats.mtimeMs, stats.ctimeMs] : []

  if (stats.isSymbolicLink()) return { metadata, target: api.readlinkSync(path) }
  if (stats.isFile()) return { metadata, data: api.readFileSync(path, 'latin1') }
  const entries = api
    .readdirSync(path)
    .map((name) => [name, snapshot(api, join(path, name), withMetadata)])
  return { metadata, entries }
}
