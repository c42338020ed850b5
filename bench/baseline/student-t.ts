const BISECTIONS = 60

/** The value that Student's t distribution exceeds with probability `tail`, which is below 0.5. */
export function studentT(tail: number, degreesOfFreedom: number): number {
  let [low, high] = [0, Math.PI / 2]
  for (let step = 0; step < BISECTIONS; step += 1) {
    const angle = (low + high) / 2
    if (centralMass(angle, degreesOfFreedom) < 1 - 2 * tail) low = angle
    else high = angle
  }
  return Math.sqrt(degreesOfFreedom) * Math.tan(low)
}

/** P(|T| < sqrt(n) tan(angle)), by the finite series for a whole number n of degrees of freedom. */
function centralMass(angle: number, n: number): number {
  const [sin, cos] = [Math.sin(angle), Math.cos(angle)]
  const isOdd = n % 2 === 1
  let sum = 0
  for (let power = isOdd ? 1 : 0, term = isOdd ? cos : 1; power <= n - 2; power += 2) {
    sum += term
    term *= (cos * cos * (power + 1)) / (power + 2)
  }
  return isOdd ? (2 / Math.PI) * (angle + sin * sum) : sin * sum
}
