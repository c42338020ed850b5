// Runs JavaScript programs side by side. program-host.ts describes the protocol.
import { EventEmitter } from 'node:events'
import { createInterface } from 'node:readline'

// Loading a library later would block the running programs beyond kafkajs's connection timeout.
for (const name of [
  '@kafkajs/confluent-schema-registry',
  '@platformatic/kafka',
  'kafkette/streams',
]) {
  await import(name)
}

/** The globals that each program's first line shadows, by the program's name. */
globalThis.scopes = new Map()

async function run(name, env) {
  const report = (kind, text) => console.log(`${name}\t${kind}\t${text.replaceAll('\n', ' ')}`)
  let hasEnded = false
  const exit = () => {
    hasEnded = true
    report('end', '')
  }

  const own = Object.assign(new EventEmitter(), { env, exit })
  let isEndless = false
  own.once('newListener', () => (isEndless = true))
  globalThis.scopes.set(name, {
    process: own,
    console: { log: (...values) => report('out', values.join(' ')) },
    fetch: (...args) => (hasEnded ? new Promise(() => undefined) : fetch(...args)),
  })

  try {
    await import(`./${name}.mjs`)
    if (!isEndless) exit()
  } catch (error) {
    report('end', error.stack)
  }
}

for await (const line of createInterface({ input: process.stdin })) {
  const [name, ...variables] = line.split('\t')
  if (variables.length === 0) globalThis.scopes.get(name).process.emit('SIGINT')
  else void run(name, Object.fromEntries(variables.map((each) => each.split('='))))
}
process.exit()
