// Processes share the host's classes and prototypes. Patches to them are undone when the last
// process ends, so that they reach neither a restart nor the next schedule.
import { EventEmitter } from 'node:events'
import http from 'node:http'
import process from 'node:process'
import { Duplex, Readable, Stream, Transform, Writable } from 'node:stream'
import { inspect } from 'node:util'
import { forgetAddedGlobals } from './global-object.ts'

let users = 0
let restorers: (() => void)[] = []
let classRestorers: (() => void)[] | undefined

/** Returns the function to call when the process has ended. */
export function borrowSharedObjects(): () => void {
  if (users === 0) {
    // Between processes, the runner and its libraries change only `Error` and the global object.
    // A service reaches the real global object by assigning to an undeclared name.
    classRestorers ??= stableObjects().map(save)
    restorers = [
      saveSettings(),
      save(globalThis),
      save(Error),
      ...classRestorers,
      forgetAddedGlobals,
    ]
  }
  users += 1

  return () => {
    users -= 1
    if (users === 0) for (const restore of restorers) restore()
  }
}

function stableObjects(): object[] {
  const classes = [
    [Object, Function, Array, String, Number, BigInt, Symbol, Promise, RegExp, Map, Set],
    [globalThis.Date, Buffer, EventEmitter, Stream, Readable, Writable, Duplex, Transform],
    [http.IncomingMessage, http.OutgoingMessage],
  ].flat()
  const prototypes = classes.map((each) => each.prototype as object)

  return [Error.prototype, JSON, Math, inspect.defaultOptions, ...classes, ...prototypes]
}

function save(target: object): () => void {
  const saved = new Map<PropertyKey, PropertyDescriptor>()
  for (const key of Reflect.ownKeys(target)) {
    saved.set(key, Object.getOwnPropertyDescriptor(target, key) ?? {})
  }

  return () => {
    for (const key of Reflect.ownKeys(target)) {
      if (!saved.has(key)) Reflect.deleteProperty(target, key)
    }
    for (const [key, before] of saved) {
      const now = Object.getOwnPropertyDescriptor(target, key)
      const isSame = Object.is(now?.value, before.value) && now?.get === before.get
      if (!isSame) Reflect.defineProperty(target, key, before)
    }
  }
}

function saveSettings(): () => void {
  const { defaultMaxListeners, captureRejections } = EventEmitter
  const timeZone = process.env.TZ

  return () => {
    Object.assign(EventEmitter, { defaultMaxListeners, captureRejections })
    setTimeZone(timeZone)
  }
}

export function setTimeZone(timeZone: string | undefined): void {
  if (timeZone === process.env.TZ) return
  if (timeZone === undefined) delete process.env.TZ
  else process.env.TZ = timeZone
}
