/**
 * The built-in type of a value, such as `Object`, `Map` or `Null`. Unlike `instanceof`, this
 * recognizes values from another realm, such as a jest test.
 */
export function tagOf(value: unknown): string {
  return Object.prototype.toString.call(value).slice('[object '.length, -1)
}
