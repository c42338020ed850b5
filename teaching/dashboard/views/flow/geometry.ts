// All lengths are in rem, so that the picture grows with the text on a projector.

export interface Point {
  readonly x: number
  readonly y: number
}

export interface Size {
  readonly width: number
  readonly height: number
}

export interface Rect extends Point, Size {}

/** A line through at least two points. */
export type Path = readonly Point[]

const CURVE_POINTS = 21

export function clamp(value: number, min: number, max: number): number {
  return Math.max(min, Math.min(max, value))
}

export function centreOf({ x, y, width, height }: Rect): Point {
  return { x: x + width / 2, y: y + height / 2 }
}

/** Where the line from the centre of a rectangle to `target` leaves it. */
export function edgeOf(rect: Rect, target: Point): Point {
  const centre = centreOf(rect)
  const [dx, dy] = [target.x - centre.x, target.y - centre.y]
  const share = Math.min(1, rect.width / 2 / Math.abs(dx), rect.height / 2 / Math.abs(dy))
  return { x: centre.x + dx * share, y: centre.y + dy * share }
}

/** A cubic Bézier curve. By default, it is horizontal at both ends. */
export function curve(
  from: Point,
  to: Point,
  first: Point = { x: (from.x + to.x) / 2, y: from.y },
  second: Point = { x: (from.x + to.x) / 2, y: to.y },
): Path {
  return Array.from({ length: CURVE_POINTS }, (_, index) => {
    const [t, u] = [index / (CURVE_POINTS - 1), 1 - index / (CURVE_POINTS - 1)]
    const mix = (axis: 'x' | 'y'): number =>
      u ** 3 * from[axis] + 3 * u * t * (u * first[axis] + t * second[axis]) + t ** 3 * to[axis]
    return { x: mix('x'), y: mix('y') }
  })
}

export function lengthOf(path: Path): number {
  return path.reduce((sum, point, index) => sum + distance(path[index - 1] ?? point, point), 0)
}

/** The point after `share` of the path's length. */
export function pointAt(path: Path, share: number): Point {
  let left = lengthOf(path) * share
  let from = path[0] ?? { x: 0, y: 0 }
  for (const to of path) {
    const length = distance(from, to)
    if (left < length) {
      const part = left / length
      return { x: from.x + (to.x - from.x) * part, y: from.y + (to.y - from.y) * part }
    }
    left -= length
    from = to
  }
  return from
}

function distance(a: Point, b: Point): number {
  return Math.hypot(a.x - b.x, a.y - b.y)
}

export function rem(length: number): string {
  return `${length.toFixed(2)}rem`
}

export function styleOf({ x, y, width, height }: Rect): string {
  return `left:${rem(x)};top:${rem(y)};width:${rem(width)};height:${rem(height)}`
}

/** The `points` of an SVG polyline. */
export function formatPath(path: Path): string {
  return path.map(({ x, y }) => `${x.toFixed(2)},${y.toFixed(2)}`).join(' ')
}
