import { readdirSync } from 'node:fs'
import { didYouMean } from '../src/base/nearest-name.ts'

const names = readdirSync(import.meta.dirname)
  .filter((file) => file.endsWith('.ts') && file !== 'run.ts')
  .map((file) => file.slice(0, -'.ts'.length))
  .sort()
const [name] = process.argv.slice(2)

if (name === undefined || name === '--help') {
  process.stdout.write(`Usage: npm run bench NAME\n\nBenchmarks: ${names.join(', ')}\n`)
} else if (names.includes(name)) {
  await import(`./${name}.ts`)
} else {
  process.stderr.write(
    `Unknown benchmark "${name}"${didYouMean(name, names)}\nBenchmarks: ${names.join(', ')}\n`,
  )
  process.exitCode = 2
}
