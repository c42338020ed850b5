/**
 * Whether `value` is an instance of a class with this brand. A plugin may bundle its own copy of
 * this package, which breaks `instanceof`; the brand is the same in every copy.
 */
export function hasBrand(value: unknown, brand: symbol): boolean {
  return typeof value === 'object' && value !== null && brand in value
}
