import { connect } from 'node:net'
import { type Bson, type BsonDocument, documentAt, isTagged } from '../mongodb/bson.ts'
import { type Driver, toDriverValue } from '../mongodb/driver.ts'
import type { MongodbServer } from './mongodb-server.ts'

/** The header of an OP_MSG after its length: two IDs, the operation code, flags, and the kind of its one section. */
const HEADER = Buffer.from('01000000' + '00000000' + 'dd070000' + '00000000' + '00', 'hex')

/** Runs a command without the driver, which cannot write `undefined`, a DBPointer or a date beyond JavaScript's. */
export async function runRawCommand(
  { driver, port }: MongodbServer,
  database: string,
  command: BsonDocument,
): Promise<void> {
  const socket = connect(port, '127.0.0.1')
  socket.write(withLength(HEADER, encode(driver, new Map(command).set('$db', database)).bytes))
  let response = Buffer.alloc(0)
  for await (const chunk of socket) {
    response = Buffer.concat([response, chunk])
    if (response.length >= 4 && response.length >= response.readInt32LE()) break
  }
  const result = driver.BSON.deserialize(response.subarray(4 + HEADER.length))
  if (result.ok !== 1 || result.writeErrors) throw new Error(`a command failed: ${JSON.stringify(result)}`)
}

function encode(driver: Driver, value: Bson): { type: number; bytes: Uint8Array } {
  if (isTagged(value) && value.type === 'undefined') return { type: 0x06, bytes: Buffer.of() }
  if (isTagged(value) && value.type === 'date') return { ...encode(driver, value.value), type: 0x09 }
  const pointer = value instanceof Map && documentAt(value, '$dbPointer')
  if (pointer)
    return { type: 0x0c, bytes: Buffer.concat([...pointer.values()].map((part) => encode(driver, part).bytes)) }
  if (value instanceof Map || Array.isArray(value)) {
    const elements = [...value.entries()].map(([name, item]) => {
      const { type, bytes } = encode(driver, item)
      return Buffer.concat([Buffer.of(type), Buffer.from(`${name}\0`), bytes])
    })
    return { type: value instanceof Map ? 0x03 : 0x04, bytes: withLength(...elements, Buffer.of(0)) }
  }
  const document = driver.BSON.serialize({ '': toDriverValue(driver, value) })
  return { type: document[4]!, bytes: document.subarray(6, -1) }
}

function withLength(...parts: Uint8Array[]): Buffer {
  const bytes = Buffer.concat([Buffer.alloc(4), ...parts])
  bytes.writeInt32LE(bytes.length)
  return bytes
}
