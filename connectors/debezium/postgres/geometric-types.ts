import {
  BYTES_SCHEMA,
  FLOAT64_SCHEMA,
  structSchema,
  type Struct,
} from '../../../connect/api/index.ts'
import { structOf } from '../common/envelope.ts'
import { GEOMETRY, POINT, SRID, type ColumnType } from '../common/semantic-types.ts'

const PREFIX = 'io.debezium.data.geometry.'
const WKB_TYPES = { point: 1, lineString: 2, polygon: 3 }
const EWKB_HAS_SRID = 0x2000_0000
const EMPTY_COLLECTION = '010700000000000000'

const GEOGRAPHY = structSchema(
  { wkb: BYTES_SCHEMA, srid: SRID },
  { name: `${PREFIX}Geography`, version: 1, doc: 'Geography' },
)
const CIRCLE = structSchema(
  { center: POINT, radius: FLOAT64_SCHEMA },
  { name: `${PREFIX}Circle`, version: 1, doc: 'Geometry (CIRCLE)', optional: true },
)
const LINE = structSchema(
  { a: FLOAT64_SCHEMA, b: FLOAT64_SCHEMA, c: FLOAT64_SCHEMA },
  { name: `${PREFIX}Line`, version: 1, doc: 'Geometry (LINE)', optional: true },
)

/** PostgreSQL's geometric types and those of PostGIS, by name. */
export const GEOMETRIC_TYPES: ReadonlyMap<string, ColumnType<string>> = new Map([
  ['point', typeOf('(0,0)', (text) => point(numbersOf(text)))],
  ['line', typeOf('{0,1,0}', (text) => structOf(LINE, numbersOf(text)))],
  [
    'circle',
    typeOf('<(0,0),0>', (text) => {
      const [x = 0, y = 0, radius = 0] = numbersOf(text)
      return structOf(CIRCLE, [point([x, y]), radius])
    }),
  ],
  [
    'box',
    typeOf('(0,0),(1,1)', (text) => {
      const [x1 = 0, y1 = 0, x2 = 0, y2 = 0] = numbersOf(text)
      return shape(wkbOf('polygon', [x1, y1, x1, y2, x2, y2, x2, y1, x1, y1]), { type: 'box' })
    }),
  ],
  [
    'lseg',
    typeOf('[(0,0),(1,0)]', (text) =>
      shape(wkbOf('lineString', numbersOf(text)), { type: 'lseg' }),
    ),
  ],
  [
    'path',
    {
      ...typeOf('[(0,0),(1,0)]', (text) => {
        const closed = String(text.startsWith('('))
        return shape(wkbOf('lineString', numbersOf(text)), { type: 'path', closed })
      }),
      zero: shape(wkbOf('lineString', [0, 0, 1, 0]), { type: 'path' }),
    },
  ],
  [
    'polygon',
    typeOf('((0,0),(1,0),(0,1))', (text) => {
      const ring = numbersOf(text)
      if (ring[0] !== ring.at(-2) || ring[1] !== ring.at(-1)) ring.push(...ring.slice(0, 2))
      return shape(wkbOf('polygon', ring), { type: 'polygon' })
    }),
  ],
  ['geometry', typeOf(EMPTY_COLLECTION, (text) => structOf(GEOMETRY, [...parseEwkb(text), null]))],
  ['geography', typeOf(EMPTY_COLLECTION, (text) => structOf(GEOGRAPHY, parseEwkb(text)))],
])

function typeOf(zeroText: string, convert: (text: string) => Struct): ColumnType<string> {
  const zero = convert(zeroText)
  return { schema: zero.schema, convert, zero }
}

function numbersOf(text: string): number[] {
  return (text.match(/[^,()[\]{}<>]+/g) ?? []).map(Number)
}

function point(coordinates: number[]): Struct {
  return structOf(POINT, [...coordinates, wkbOf('point', coordinates), null])
}

function shape(wkb: Buffer, extensions: Record<string, string>): Struct {
  return structOf(GEOMETRY, [wkb, null, new Map(Object.entries(extensions))])
}

/** Writes little-endian well-known binary. A polygon has one ring. */
function wkbOf(type: keyof typeof WKB_TYPES, coordinates: readonly number[]): Buffer {
  const header = [WKB_TYPES[type]]
  if (type === 'polygon') header.push(1)
  if (type !== 'point') header.push(coordinates.length / 2)
  const wkb = Buffer.alloc(1 + header.length * 4 + coordinates.length * 8)
  let at = wkb.writeUInt8(1)
  for (const value of header) at = wkb.writeUInt32LE(value, at)
  for (const value of coordinates) at = wkb.writeDoubleLE(value, at)
  return wkb
}

function parseEwkb(hex: string): [wkb: Buffer, srid: number | null] {
  const wkb = Buffer.from(hex, 'hex')
  const read = (at: number): number => (wkb[0] === 0 ? wkb.readInt32BE(at) : wkb.readInt32LE(at))
  return [wkb, (read(1) & EWKB_HAS_SRID) === 0 ? null : read(5)]
}
