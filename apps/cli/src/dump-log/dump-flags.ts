import type { OutputFormat } from '../output/format.ts'

/** The default of `--max-bytes`, which means no limit. */
export const MAX_BYTES_UNLIMITED = 0x7fffffff

/** The default of `--key-decoder-class` and `--value-decoder-class`. */
export const STRING_DECODER = 'org.apache.kafka.tools.api.StringDecoder'

export interface DumpFlags {
  files: string[]
  printDataLog?: boolean
  verifyIndexOnly?: boolean
  indexSanityCheck?: boolean
  offsetsDecoder?: boolean
  transactionLogDecoder?: boolean
  clusterMetadataDecoder?: boolean
  shareGroupStateDecoder?: boolean
  remoteLogMetadataDecoder?: boolean
  keyDecoderClass: string
  valueDecoderClass: string
  skipRecordMetadata?: boolean
  deepIteration?: boolean
  maxBytes: number
  maxMessageSize: number
  output: 'text' | OutputFormat
}
