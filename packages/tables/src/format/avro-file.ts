/** Avro object container files. A block is encoded like an array, so the codec of an array handles a whole block. */
import { hash } from 'node:crypto'
import { deflateRawSync, inflateRawSync } from 'node:zlib'
import { RecentMap } from '@ottla/platform'
import { decompressSync } from '@ottla/protocol/compression'
import { AvroInput, AvroOutput, AvroParser, compileAvroDecoder, compileAvroEncoder } from '@ottla/serdes/formats'
import type { StringMap } from './metadata.ts'
import { PermanentError } from './permanent-error.ts'

const MAGIC = Buffer.from('Obj\x01')
const MARKER_BYTES = 16
const CHECKSUM_BYTES = 4
const BLOCK_RECORDS = 100
const limitBytes = 64 * 1024 * 1024

const decompressors = new Map<string, (block: Uint8Array) => Uint8Array>([
  ['null', (block) => block],
  ['deflate', (block) => inflateRawSync(block, { maxOutputLength: limitBytes })],
  ['snappy', (block) => decompressSync('snappy', block.subarray(0, -CHECKSUM_BYTES), { limitBytes })],
  ['zstandard', (block) => decompressSync('zstd', block, { limitBytes })],
])

interface Codec {
  encodeRecord(record: unknown): Uint8Array
  decodeArray(bytes: Uint8Array): unknown
}

const codecs = new RecentMap<Codec>({ sizeMax: 100, idleMsMax: Infinity })

function codecOf(schema: string): Codec {
  const known = codecs.get(schema, 0)
  if (known !== undefined) return known
  const encodeRecord = compileAvroEncoder(new AvroParser().parse(schema), { longs: 'bigint' })
  const array = new AvroParser().parse(`{"type":"array","items":${schema}}`)
  return codecs.set(schema, { encodeRecord, decodeArray: compileAvroDecoder(array, { longs: 'bigint' }) }, 0)
}

/** Builds a file. Each record is encoded at once, because its bytes are much smaller than its objects. */
export class AvroFileWriter {
  readonly #output = new AvroOutput()
  readonly #codec: Codec
  readonly #marker: Uint8Array
  readonly #block: Uint8Array[] = []

  constructor(schema: string, header: StringMap) {
    const entries = Object.entries({ ...header, 'avro.schema': schema, 'avro.codec': 'deflate' })
    this.#codec = codecOf(schema)
    this.#marker = hash('sha256', schema, 'buffer').subarray(0, MARKER_BYTES)
    this.#output.raw(MAGIC)
    this.#output.long(entries.length)
    for (const part of entries.flat()) this.#output.string(part)
    this.#output.long(0)
    this.#output.raw(this.#marker)
  }

  add(record: unknown): void {
    if (this.#block.push(this.#codec.encodeRecord(record)) === BLOCK_RECORDS) this.#endBlock()
  }

  finish(): Uint8Array {
    if (this.#block.length > 0) this.#endBlock()
    return this.#output.finish()
  }

  #endBlock(): void {
    this.#output.long(this.#block.length)
    this.#output.bytes(deflateRawSync(Buffer.concat(this.#block.splice(0)), { level: 1 }))
    this.#output.raw(this.#marker)
  }
}

/** Decodes a file's records with the schema in its header. Longs are bigints. */
export function* readAvroFile<Item>(bytes: Uint8Array): Generator<Item> {
  // A block count of -1 marks the end of the file.
  const input = new AvroInput(Buffer.concat([bytes, Uint8Array.of(1)]))
  if (!MAGIC.equals(input.bytes(MAGIC.length))) throw new PermanentError('it is not an Avro file')
  const header = new Map<string, string>()
  input.items(() => header.set(input.string(), input.bytes().toString()))
  const decompress = decompressors.get(header.get('avro.codec') ?? 'null')
  if (decompress === undefined) throw new PermanentError(`the Avro codec ${header.get('avro.codec')} is not supported`)
  const { decodeArray } = codecOf(header.get('avro.schema') ?? '')
  const array = new AvroOutput()
  for (;;) {
    input.skipBytes(MARKER_BYTES)
    const count = input.safeLong()
    if (count < 0) return input.end()
    array.long(count)
    array.raw(decompress(input.bytes()))
    if (count > 0) array.long(0)
    yield* decodeArray(array.finish()) as Item[]
  }
}
