import { readFileSync, writeFileSync } from 'node:fs'

/** What Apache Kafka did, from test/vectors. With KAFKETTE_RECORD=1, `update` replaces it first. */
export function recording<T>(name: 'sasl' | 'logins', update?: T): T {
  const file = new URL(`../../vectors/${name}.json`, import.meta.url)
  if (update !== undefined && process.env.KAFKETTE_RECORD === '1') {
    writeFileSync(file, `${JSON.stringify(update, null, 2)}\n`)
  }
  return JSON.parse(readFileSync(file, 'utf8')) as T
}
