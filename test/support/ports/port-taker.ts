// A child process that reserves as many free ports as its argument specifies, until it exits.
import { findFreePort } from '../../../src/real/free-port.ts'

const ports: number[] = []
while (ports.length < Number(process.argv[2])) ports.push(await findFreePort())
process.stdout.write(`${JSON.stringify(ports)}\n`)
process.stdin.resume()
