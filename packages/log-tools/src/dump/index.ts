export {
  clusterMetadataDecoder,
  offsetsDecoder,
  plainDecoder,
  remoteLogMetadataDecoder,
  shareGroupStateDecoder,
  transactionLogDecoder,
} from './decoders.ts'
export { classifyFile, type DumpedFile, dumpFile, type OpenFile } from './dump-file.ts'
export type { DumpOptions } from './dump-options.ts'
export { type DumpFormat, DumpOutput, type DumpStreams, type RowFormat } from './dump-output.ts'
export type { RecordDecoder } from './record-decoder.ts'
