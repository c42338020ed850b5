import type { Runtime } from '../runtime.ts'

/** Adds each function that only `real` has, such as one of a later Node release, as an escape. */
export function escapeMissing(
  simulated: object,
  real: object,
  prefix: string,
  runtime: Runtime,
): void {
  for (const name of Object.getOwnPropertyNames(real)) {
    if (name in simulated) continue
    Reflect.set(simulated, name, function () {
      runtime.escape(`${prefix}.${name}`)
    })
  }
}
