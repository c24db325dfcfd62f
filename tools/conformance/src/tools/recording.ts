import { readFileSync } from 'node:fs'
import { join } from 'node:path'
import { readLines } from '../operating/recorded-lines.ts'

/** A recorded run of an Apache Kafka tool. Its strings contain placeholders such as `<bootstrap>`. */
export interface RecordedRun {
  readonly tool: string
  readonly name: string
  readonly setup: string
  readonly args: readonly string[]
  readonly stdin: string
  readonly stdout: string
  readonly stderr: string
  readonly exit: number | null
  readonly files?: Readonly<Record<string, string>>
  readonly before?: readonly Step[]
  /** The output streams whose line order (`order`) or content (`varies`) differed between two recordings of the run. */
  readonly order?: readonly string[]
  readonly varies?: readonly string[]
  readonly signal?: 'INT' | 'TERM' | 'KILL' | 'PIPE'
}

// biome-ignore lint/suspicious/noExplicitAny: each kind of step has fields of its own
export type Step = { readonly do: string } & Readonly<Record<string, any>>

export interface Setup {
  readonly broker: boolean
  /** Broker settings, each as `name=value`. */
  readonly settings: readonly string[]
  readonly steps: readonly Step[]
}

const LONG_TOPIC = 'a-topic-with-a-rather-long-name'

/**
 * Setup steps and files that some recorded tool runs need but the recording omits. They were inferred from the recorded
 * output.
 */
const UNRECORDED: Readonly<Record<string, Partial<RecordedRun>>> = {
  'records: formatter config and property': { files: { 'form.properties': 'print.key=true\nkey.separator=->\n' } },
  'groups: long names describe': {
    before: [
      { do: 'topic', name: LONG_TOPIC, partitions: 1 },
      {
        do: 'offsets',
        group: 'a-group-with-a-name-of-more-than-thirty-letters',
        offsets: { [`${LONG_TOPIC}-0`]: 0, 'orders-0': 1 },
      },
    ],
  },
}

export function readRecording(folder: string): { runs: RecordedRun[]; setups: Record<string, Setup> } {
  return {
    runs: readLines<RecordedRun>(join(folder, 'tool-runs.jsonl')).map((run) => ({
      ...run,
      ...UNRECORDED[`${run.setup}: ${run.name}`],
    })),
    setups: JSON.parse(readFileSync(join(folder, 'setups.json'), 'utf8')),
  }
}
