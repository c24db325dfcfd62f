import { compress, decompressSync, type MaybePromise } from '@ottla/protocol/compression'
import type { Compressors } from 'hyparquet'
import { snappyCompress } from 'hyparquet-writer/src/snappy.js'
import type { StringMap } from '../format/metadata.ts'
import { PermanentError } from '../format/permanent-error.ts'

export interface Codec {
  readonly name: 'ZSTD' | 'GZIP' | 'SNAPPY' | 'UNCOMPRESSED'
  /** The result never shares memory with the input. */
  compress(bytes: Uint8Array): MaybePromise<Uint8Array>
}

/** Returns the codec that a table's properties select. */
export function selectCodec(properties: StringMap): Codec {
  const name = properties['write.parquet.compression-codec']?.toUpperCase() ?? 'ZSTD'
  const options = { level: Number(properties['write.parquet.compression-level'] ?? 1) }
  switch (name) {
    case 'ZSTD':
      return { name, compress: (bytes) => compress('zstd', bytes, options) }
    case 'GZIP':
      return { name, compress: (bytes) => compress('gzip', bytes, options) }
    case 'SNAPPY':
      return { name, compress: snappyCompress }
    case 'UNCOMPRESSED':
      return { name, compress: (bytes) => Buffer.from(bytes) }
    default:
      throw new PermanentError(`write.parquet.compression-codec is ${name}; use zstd, gzip, snappy or uncompressed`)
  }
}

export const decompressors: Compressors = {
  ZSTD: (bytes, limitBytes) => decompressSync('zstd', bytes, { limitBytes }),
  GZIP: (bytes, limitBytes) => decompressSync('gzip', bytes, { limitBytes }),
}
