/** Maps `point` and the types of PostGIS to Debezium's structs, which hold the value as Well-Known Binary. */
import { type ConnectValue, schemas } from '@ottla/connect'
import type { FieldType } from '../../events/field-types.ts'

const HAS_SRID = 0x2000_0000
const EMPTY_COLLECTION = '010700000000000000'
const srid = schemas.int32({ optional: true })

export function geometryType(name: string): FieldType | undefined {
  const options = (kind: string, doc = kind) => ({ name: `io.debezium.data.geometry.${kind}`, version: 1, doc })
  if (name === 'point') {
    const fields = { x: schemas.float64(), y: schemas.float64(), wkb: schemas.bytes({ optional: true }), srid }
    return {
      schema: schemas.struct(fields, options('Point', 'Geometry (POINT)')),
      read: readPoint,
      zero: readPoint('(0,0)'),
    }
  }
  if (name !== 'geometry' && name !== 'geography') return undefined
  // Debezium's Geometry is optional even in a NOT NULL column.
  const kind = name === 'geometry' ? { ...options('Geometry'), optional: true } : options('Geography')
  return {
    schema: schemas.struct({ wkb: schemas.bytes(), srid }, kind),
    read: readShape,
    zero: readShape(EMPTY_COLLECTION),
  }
}

function readPoint(text: string): ConnectValue {
  const [x = 0, y = 0] = text.slice(1, -1).split(',').map(Number)
  // The first five bytes mean little-endian and the type Point.
  const wkb = Buffer.alloc(21).fill(1, 0, 2)
  wkb.writeDoubleLE(x, 5)
  wkb.writeDoubleLE(y, 13)
  return { x, y, wkb, srid: null }
}

/** PostGIS prints a value as hexadecimal Extended WKB: a byte order, a type with flags, and then the SRID if it has one. */
function readShape(text: string): ConnectValue {
  const wkb = Buffer.from(text, 'hex')
  const intAt = (position: number) => (wkb[0] === 0 ? wkb.readInt32BE(position) : wkb.readInt32LE(position))
  return { wkb, srid: wkb.length >= 9 && (intAt(1) & HAS_SRID) !== 0 ? intAt(5) : null }
}
