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
const CORNER_RADIUS = 0.6
/** The average width of a character of small text, in a wide font. */
export const CHARACTER = 0.44

export function clamp(value: number, min: number, max: number): number {
  return Math.max(min, Math.min(max, value))
}

export function sum(values: readonly number[]): number {
  return values.reduce((total, value) => total + value, 0)
}

/** The number of lines that small text needs if it wraps at spaces. */
export function countLines(text: string, width: number): number {
  const perLine = Math.max(1, Math.floor(width / CHARACTER))
  let lines = 0
  let free = 0

  for (const { length } of text.match(/\S+/g) ?? []) {
    if (length < free) free -= length + 1
    else {
      lines += Math.ceil(length / perLine)
      free = perLine - length
    }
  }
  return lines
}

export function rightOf({ x, width }: Rect): number {
  return x + width
}

export function bottomOf({ y, height }: Rect): number {
  return y + height
}

/** The point of a rectangle that is nearest to `point`. */
export function nearestIn(rect: Rect, { x, y }: Point): Point {
  return { x: clamp(x, rect.x, rightOf(rect)), y: clamp(y, rect.y, bottomOf(rect)) }
}

export function centreOf({ x, y, width, height }: Rect): Point {
  return { x: x + width / 2, y: y + height / 2 }
}

/** Where the line from the centre of a rectangle to `target` leaves it. */
export function edgeOf(rect: Rect, target: Point): Point {
  const centre = centreOf(rect)
  const dx = target.x - centre.x
  const dy = target.y - centre.y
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
    const t = index / (CURVE_POINTS - 1)
    const u = 1 - t
    const mix = (axis: 'x' | 'y'): number =>
      u ** 3 * from[axis] + 3 * u * t * (u * first[axis] + t * second[axis]) + t ** 3 * to[axis]
    return { x: mix('x'), y: mix('y') }
  })
}

export function roundCorners(path: Path): Path {
  return path.flatMap((corner, index) => {
    const before = path[index - 1]
    const after = path[index + 1]
    if (before === undefined || after === undefined) return corner

    const towards = (point: Point): Point =>
      pointAt([corner, point], Math.min(0.5, CORNER_RADIUS / distance(corner, point)))
    return curve(towards(before), towards(after), corner, corner).filter((_, at) => at % 4 === 0)
  })
}

function lengthOf(path: Path): number {
  return sum(path.map((point, index) => distance(path[index - 1] ?? point, point)))
}

/** The point at the fraction `share` of the path's length. */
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

export function distance(a: Point, b: Point): number {
  return Math.hypot(a.x - b.x, a.y - b.y)
}

export function rem(length: number): string {
  return `${length.toFixed(2)}rem`
}

/** `origin` is the corner of the element that contains the rectangle. */
export function styleOf({ x, y, width, height }: Rect, origin: Point = { x: 0, y: 0 }): string {
  return `left:${rem(x - origin.x)};top:${rem(y - origin.y)};width:${rem(width)};height:${rem(height)}`
}

/** The `points` of an SVG polyline. */
export function formatPath(path: Path): string {
  return path.map(({ x, y }) => `${x.toFixed(2)},${y.toFixed(2)}`).join(' ')
}
