import { bufferOf } from '@ottla/platform'
import {
  type CompressionType,
  compress,
  compressionById,
  compressionIds,
  decompress,
} from '@ottla/protocol/compression'
import type { OwnCodecs } from '../own-codecs.ts'
import { CompressionTypes } from './enumerations.ts'

interface Codec {
  compress(encoder: { readonly buffer: Buffer }): Promise<Buffer>
  decompress(bytes: Buffer): Promise<Buffer>
}

const DECOMPRESSED_BYTES_MAX = 256 * 1024 * 1024

/** The codecs by type, which the application may replace. */
export const CompressionCodecs = {
  [CompressionTypes.GZIP]: codecOf(CompressionTypes.GZIP),
  [CompressionTypes.Snappy]: codecOf(CompressionTypes.Snappy),
  [CompressionTypes.LZ4]: codecOf(CompressionTypes.LZ4),
  [CompressionTypes.ZSTD]: codecOf(CompressionTypes.ZSTD),
}

const own = { ...CompressionCodecs }

/** Adapts the codecs that the application has replaced for the core client. */
export const setCodecs: OwnCodecs = {
  compress(type, bytes) {
    const codec = setCodec(type)
    return codec && Promise.resolve(codec.compress({ buffer: bufferOf(bytes) }))
  },
  decompress(type, bytes) {
    const codec = setCodec(type)
    return codec && Promise.resolve(codec.decompress(bufferOf(bytes)))
  },
}

function setCodec(type: CompressionType): Codec | undefined {
  const id = compressionIds[type] as keyof typeof own
  return CompressionCodecs[id] === own[id] ? undefined : CompressionCodecs[id]()
}

function codecOf(id: number): () => Codec {
  const type = compressionById[id] as CompressionType
  return () => ({
    compress: async ({ buffer }) => Buffer.from(await compress(type, buffer)),
    decompress: async (bytes) =>
      Buffer.from(await decompress(type, bytes, { limitBytes: DECOMPRESSED_BYTES_MAX, magic: 2 })),
  })
}
