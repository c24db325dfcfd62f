import { gzipSync } from 'node:zlib'
import { DataError } from '@ottla/connect'
import { bytesOf, described, JsonWriter } from '@ottla/connect/formats'
import { blockWriter, type ObjectFormat } from './object-format.ts'
import type { S3Settings } from './settings.ts'

const BLOCK_BYTES = 256 * 1024

export function jsonLinesFormat(settings: S3Settings): ObjectFormat<Uint8Array> {
  const json = new JsonWriter({
    writesNumericDecimals: settings['json.decimal.format'] === 'NUMERIC',
    replacesNull: 'required',
  })
  return {
    ...container('.json', settings),
    encode: (schema, value) => Buffer.from(`${json.writerOf(schema)(value)}\n`),
  }
}

export function byteArrayFormat(settings: S3Settings): ObjectFormat<Uint8Array> {
  const separator = Buffer.from(unescaped(settings['format.bytearray.separator']))
  return {
    ...container(settings['format.bytearray.extension'], settings),
    encode: (_schema, value) => {
      const bytes = bytesOf(value)
      if (bytes === undefined)
        throw new DataError(`ByteArrayFormat needs ByteArrayConverter, and got ${described(value)}`)
      return Buffer.concat([bytes, separator])
    },
  }
}

/** Writes lines in blocks. With gzip, each block is a separate gzip member, and readers treat them as one stream. */
function container(extension: string, settings: S3Settings): Omit<ObjectFormat<Uint8Array>, 'encode'> {
  const isGzip = settings['s3.compression.type'] === 'gzip'
  const level = settings['s3.compression.level']
  return {
    extension: isGzip ? `${extension}.gz` : extension,
    open: (_schema, write) => blockWriter(BLOCK_BYTES, (block) => write(isGzip ? gzipSync(block, { level }) : block)),
  }
}

function unescaped(text: string): string {
  return text.replace(/\\(u[\da-fA-F]{4}|[nrtbf\\])/g, (sequence) => JSON.parse(`"${sequence}"`) as string)
}
