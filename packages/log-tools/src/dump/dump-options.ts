import type { RecordDecoder } from './record-decoder.ts'

export interface DumpOptions {
  /** Checks indexes against their logs without printing their entries. */
  readonly verifyIndexOnly?: boolean | undefined
  /** Runs only the index sanity check that a broker runs at startup. */
  readonly indexSanityCheck?: boolean | undefined
  /** Shows records as well as batches. */
  readonly isDeep?: boolean | undefined
  /** Decodes keys and values. Without a decoder, they are not shown. */
  readonly decoder?: RecordDecoder | undefined
  readonly skipRecordMetadata?: boolean | undefined
  /** Reads at most this many bytes of each log. */
  readonly maxBytes?: number | undefined
}
