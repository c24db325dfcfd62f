import type { CompressionType } from '@ottla/protocol/compression'

/**
 * Compression codecs that replace the built-in ones. Each method returns `undefined` for a type that it does not
 * handle.
 */
export interface OwnCodecs {
  /** Compresses the records of a batch, or returns `undefined` to use the built-in codec. */
  compress(type: CompressionType, bytes: Uint8Array): Promise<Uint8Array> | undefined
  /** Decompresses the records of a batch, or returns `undefined` to use the built-in codec. */
  decompress(type: CompressionType, bytes: Uint8Array): Promise<Uint8Array> | undefined
}
