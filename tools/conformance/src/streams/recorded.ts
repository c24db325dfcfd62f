/** A recorded header: its name, its value in hex, and `present` if only its presence was recorded. */
export type RecordedHeader = readonly [name: string, valueHex: string | null, mark?: 'present']

export interface RecordedInput {
  readonly topic: string
  readonly keyHex: string | null
  readonly valueHex: string | null
  readonly timestamp: number
  readonly headers: readonly RecordedHeader[]
  readonly commit?: boolean | { readonly at: never }
  readonly advanceWallClockMs?: number
  /** Whether to restart. Ottla's test driver restores from the changelogs; Kafka's cannot restart and only commits. */
  readonly restart?: boolean
}

export interface RecordedOutput {
  readonly step: number
  readonly n: number
  readonly topic: string
  readonly partition: number | null
  readonly keyHex: string | null
  readonly valueHex: string | null
  readonly timestamp: number | null
  readonly headers: readonly RecordedHeader[]
}

export interface RecordedRow {
  readonly keyHex: string
  readonly valueHex: string
  readonly windowStart?: number
  readonly windowEnd?: number
}

export interface RecordedStore {
  readonly persistent: boolean
  readonly rows?: readonly RecordedRow[]
}

export interface RecordedTopics {
  readonly sources: readonly string[]
  readonly sinks: readonly string[]
  readonly repartition: Readonly<Record<string, Readonly<Record<string, string>>>>
  readonly changelogs: Readonly<Record<string, Readonly<Record<string, string>>>>
}

/** One recorded Streams API call. Its options depend on `op`. */
export interface Step {
  readonly op: string
  readonly on?: string
  readonly as?: string
  readonly [option: string]: unknown
}

/** A program with its results from Kafka Streams. */
export interface RecordedProgram {
  readonly name: string
  readonly program: readonly Step[]
  readonly config: Readonly<Record<string, unknown>>
  readonly describe: string | null
  readonly nodes?: readonly (readonly string[])[]
  readonly topics?: Readonly<Record<string, RecordedTopics>>
  readonly input: readonly RecordedInput[]
  readonly output: readonly RecordedOutput[]
  readonly internal: readonly RecordedOutput[]
  readonly stores: Readonly<Record<string, RecordedStore>>
  readonly notes?: readonly string[]
  readonly error?: { readonly at: 'build' | 'start' | 'input'; readonly step?: number; readonly message: string }
}

/** Thrown if the recording uses a feature that the replay does not support. */
export class NotPlayed extends Error {}
