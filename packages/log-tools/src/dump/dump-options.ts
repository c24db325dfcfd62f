import type { RecordDecoder } from './record-decoder.ts'

export interface DumpOptions {
  /** Checks indexes against their logs without printing their entries. */
  readonly verifyIndexOnly?: boolean | undefined
  /** Runs only the check of an index that a broker runs when it starts. */
  readonly indexSanityCheck?: boolean | undefined
  /** Shows records as well as batches. */
  readonly isDeep?: boolean | undefined
  /** Decodes keys and values. Without it they are not shown. */
  readonly decoder?: RecordDecoder | undefined
  readonly skipRecordMetadata?: boolean | undefined
  /** Reads at most this many bytes of each log. */
  readonly maxBytes?: number | undefined
}
