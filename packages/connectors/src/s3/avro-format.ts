import { createHash } from 'node:crypto'
import { crc32, deflateRawSync } from 'node:zlib'
import { DataError } from '@ottla/connect'
import { AvroOutput, avroText, avroWriter } from '@ottla/connect/formats'
import { messageOf } from '@ottla/platform'
import { AvroParser } from '@ottla/serdes/formats'
import { snappyCompress } from 'hyparquet-writer/src/snappy.js'
import { blockWriter, bySchema, type ObjectFormat } from './object-format.ts'
import type { S3Settings } from './settings.ts'

const BLOCK_BYTES = 64_000

const codecs: Record<S3Settings['avro.codec'], (block: Buffer) => Uint8Array> = {
  null: (block) => block,
  deflate: (block) => deflateRawSync(block),
  snappy: (block) => {
    const checksum = Buffer.alloc(4)
    checksum.writeUInt32BE(crc32(block))
    return Buffer.concat([snappyCompress(block), checksum])
  },
}

/** Writes Avro object container files, with the schema that AvroConverter would register. */
export function avroFormat(settings: S3Settings): ObjectFormat<Uint8Array> {
  const codec = settings['avro.codec']
  const options = { hasMetadata: settings['connect.meta.data'], keepsEnums: settings['enhanced.avro.schema.support'] }
  const output = new AvroOutput()
  const compiled = bySchema((schema) => {
    const text = avroText(schema, options)
    // Derive the sync marker from the schema, so that the same records always produce the same object.
    const marker = createHash('sha256').update(text).digest().subarray(0, 16)
    return { text, marker, write: avroWriter(parse(text), schema, true) }
  })
  return {
    extension: '.avro',
    encode: (schema, value) => output.collect(() => compiled(schema).write(value, output)),
    open: (schema, write) => {
      const { text, marker } = compiled(schema)
      write(
        output.collect(() => {
          output.raw(Buffer.from('Obj\x01'))
          output.long(2)
          for (const part of ['avro.schema', text, 'avro.codec', codec]) output.string(part)
          output.long(0)
          output.raw(marker)
        }),
      )
      return blockWriter(BLOCK_BYTES, (block, count) =>
        write(
          output.collect(() => {
            output.long(count)
            output.bytes(codecs[codec](block))
            output.raw(marker)
          }),
        ),
      )
    },
  }
}

function parse(text: string) {
  try {
    return new AvroParser().parse(text)
  } catch (cause) {
    throw new DataError(`the schema is not valid in Avro: ${messageOf(cause)}`, { cause })
  }
}
