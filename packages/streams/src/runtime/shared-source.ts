import { isDeepStrictEqual } from 'node:util'
import { StreamsError } from '../errors.ts'
import { inOrder, type MaybePromise, whenReady } from '../maybe-promise.ts'
import { operator } from '../operators/operator.ts'
import { StreamRecord } from '../record.ts'
import type { Topology } from '../topology/topology.ts'
import type { SourceNode } from '../topology/topology-node.ts'
import { Source } from './source.ts'
import { Step } from './step.ts'
import type { RecordToProcess } from './task-host.ts'
import type { TaskWork } from './task-work.ts'

type AnyRecord = StreamRecord<unknown, unknown>
/** The record that each stream has read, by the stream's name. A stream that skips the record has no entry. */
type RecordsByStream = Map<string, AnyRecord>

/** Reads a topic once for each of its streams. The value of the resulting record is a `RecordsByStream`. */
export class SharedSource extends Source {
  readonly #streams: readonly { readonly node: SourceNode; readonly source: Source }[]
  readonly #outcomes: TaskWork['outcomes']
  readonly #selfJoins: Topology['selfJoinedStreams']

  constructor(topic: string, first: { node: SourceNode; step: Step }, task: TaskWork, topology: Topology) {
    super(topic, first, task)
    const nodes = [first.node, ...topology.laterStreams.get(first.node.name)!]
    this.#streams = nodes.map((node) => ({ node, source: new Source(topic, { ...first, node }, task) }))
    this.#outcomes = task.outcomes
    this.#selfJoins = topology.selfJoinedStreams
  }

  override read(bare: RecordToProcess): MaybePromise<AnyRecord | undefined> {
    const records: RecordsByStream = new Map()
    /** The record that sets the task's time. Another extractor than the first stream's could make that time jump. */
    let timed: AnyRecord | undefined
    const read = inOrder(this.#streams, ({ node, source }) => {
      if (this.#outcomes.lastUnread === bare) return
      if (source.partitionTime < 0) source.partitionTime = this.partitionTime
      return whenReady(source.read(bare), (record) => {
        if (node.timestamps === this.#streams[0]!.node.timestamps) timed ??= record
        if (record && !(node.skipsTombstones && record.value === null)) records.set(node.name, record)
      })
    })
    return whenReady(read, () => {
      if (this.#outcomes.lastUnread === bare) return undefined
      for (const [left, right] of this.#selfJoins) {
        if (isDeepStrictEqual(records.get(left), records.get(right))) continue
        throw new StreamsError(
          'topology',
          `${left} and ${right} read ${bare.topic} differently, so their join needs two stores: turn off single.store.self.join, and reset the application`,
        )
      }
      const [record] = timed ? [timed] : records.values()
      const timestamp = timed?.timestamp ?? Math.max(0, this.#streams[0]!.source.partitionTime)
      return record && new StreamRecord(record.key, records, timestamp, record.headers)
    })
  }
}

/** Creates the step between a shared source and a child, which passes on the records of one stream. */
export function selectStream(stream: string, child: Step, task: TaskWork): Step {
  const select = operator<unknown, unknown, unknown, unknown>((context) => ({ value }) => {
    const record = (value as RecordsByStream).get(stream)
    return record && context.forward(record)
  })
  const step = new Step(stream, task, select)
  step.children.push(child)
  step.init()
  return step
}
