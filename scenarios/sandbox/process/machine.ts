// The simulated machine has one idle CPU and constant memory use. Real figures would differ on replay.
import os from 'node:os'
import process from 'node:process'
import { restrictedCopyOf, type Members } from '../module-copy.ts'
import type { ProcessContext } from './context.ts'

const IS_WINDOWS = process.platform === 'win32'
const MIB = 1024 * 1024
const TOTAL_BYTES = 8192 * MIB
const FREE_BYTES = 4096 * MIB
const MEMORY = {
  rss: 128 * MIB,
  heapTotal: 64 * MIB,
  heapUsed: 32 * MIB,
  external: MIB,
  arrayBuffers: MIB,
}

const CONSTANT_OS = [
  ['arch', 'endianness', 'machine', 'platform'],
  ['release', 'type', 'userInfo', 'version'],
].flat()

const PURE_V8 = [
  ['serialize', 'Serializer', 'DefaultSerializer', 'cachedDataVersionTag'],
  ['deserialize', 'Deserializer', 'DefaultDeserializer'],
].flat()

/** Members of `process`. */
export function resourceMembers(): Members {
  return {
    memoryUsage: Object.assign(() => ({ ...MEMORY }), { rss: () => MEMORY.rss }),
    availableMemory: () => FREE_BYTES,
    constrainedMemory: () => 0,
    cpuUsage: () => ({ user: 0, system: 0 }),
    resourceUsage: () => ({ ...zeroed(process.resourceUsage()), maxRSS: MEMORY.rss / 1024 }),
    getActiveResourcesInfo: () => [],
    _getActiveHandles: () => [],
    _getActiveRequests: () => [],
  }
}

export function createOs(context: ProcessContext): Members {
  const loopback = {
    address: '127.0.0.1',
    netmask: '255.0.0.0',
    family: 'IPv4',
    mac: '00:00:00:00:00:00',
    internal: true,
    cidr: '127.0.0.1/8',
  }
  const times = { user: 0, nice: 0, sys: 0, idle: 0, irq: 0 }

  return restrictedCopyOf(context, 'os', os, {
    pure: CONSTANT_OS,
    simulated: {
      hostname: () => context.hostname,
      tmpdir: () => temporaryDirectory(context.process.env),
      homedir: () => context.process.env[IS_WINDOWS ? 'USERPROFILE' : 'HOME'] ?? os.homedir(),
      uptime: () => context.loop.monoMs() / 1000,
      totalmem: () => TOTAL_BYTES,
      freemem: () => FREE_BYTES,
      loadavg: () => [0, 0, 0],
      getPriority: () => 0,
      availableParallelism: () => 1,
      cpus: () => [{ model: 'Simulated CPU', speed: 3000, times }],
      networkInterfaces: () => ({ lo: [loopback] }),
    },
  })
}

/** The worker's own temporary directory has a random name. */
function temporaryDirectory(env: NodeJS.ProcessEnv): string {
  if (!IS_WINDOWS) return (env.TMPDIR || env.TMP || env.TEMP || '/tmp').replace(/(?<=.)\/$/, '')
  return (env.TEMP || env.TMP || `${env.SystemRoot || env.windir}\\temp`).replace(
    /(?<=[^:])\\$/,
    '',
  )
}

export function createV8(context: ProcessContext): Members {
  const v8 = process.getBuiltinModule('v8')

  return restrictedCopyOf(context, 'v8', v8, {
    pure: PURE_V8,
    simulated: {
      promiseHooks: restrictedCopyOf(context, 'v8.promiseHooks', v8.promiseHooks),
      getHeapSpaceStatistics: () => v8.getHeapSpaceStatistics().map(zeroed),
      getHeapStatistics: () => ({
        ...zeroed(v8.getHeapStatistics()),
        total_heap_size: MEMORY.heapTotal,
        used_heap_size: MEMORY.heapUsed,
        total_available_size: FREE_BYTES - MEMORY.heapUsed,
        heap_size_limit: FREE_BYTES,
      }),
    },
  })
}

function zeroed(figures: object): Members {
  return Object.fromEntries(
    Object.entries(figures).map(([name, value]) => [name, typeof value === 'number' ? 0 : value]),
  )
}
