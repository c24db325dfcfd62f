export {
  type CompressOptions,
  DECOMPRESSED_BYTES_MAX,
  type DecodeMode,
  type DecompressOptions,
  type MaybePromise,
  type Room,
} from './codec.ts'
export {
  compress,
  compressSync,
  decompress,
  decompressParts,
  decompressSync,
  expectedBytes,
  loadSyncCodecs,
} from './codecs.ts'
export { hasCommonForm } from './common-form.ts'
export { type CompressionType, compressionById, compressionIds } from './compression-type.ts'
export { DecompressionError, type DecompressionErrorKind } from './decompression-error.ts'
