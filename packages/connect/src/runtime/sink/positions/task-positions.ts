import type { ConsumedRecord } from '@ottla/client'
import { AssertionError } from '@ottla/platform'
import type { SinkContext } from '../../../define/connector.ts'
import type { SinkRecord } from '../../../record.ts'
import { type Pipeline, UNPARSED } from '../../pipeline.ts'
import type { TaskScope } from '../../task-scope.ts'
import type { Failure } from '../../tolerance.ts'
import { formatPosition, SinkIntake } from '../sink-intake.ts'
import type { Fetched } from '../sink-partitions.ts'
import { ExactDecoder } from './exact-decoder.ts'
import type { SinkParts, SinkPositions } from './sink-positions.ts'

/** A sink from `defineTrackingSink` checks its positions itself, and has to account for every offset. */
export class TaskPositions implements SinkPositions {
  readonly intake: CompleteIntake
  readonly consumerSettings = { 'isolation.level': 'read_committed' } as const
  readonly handlesFailures = true
  readonly needsDistinctOffsets = true
  readonly #parts: SinkParts

  constructor(parts: SinkParts, pipeline: Pipeline, parsesJson: boolean) {
    this.#parts = parts
    this.intake = new CompleteIntake(parts.scope, pipeline, parsesJson)
  }

  extendContext(): Partial<SinkContext> {
    const { input, partitions, scope } = this.#parts
    return {
      reader: {
        client: input.log.client,
        isAwaited: () => this.#parts.isAwaited,
        isUnparsed,
        flushGaps: () => this.#parts.scope.gaps.afterStored(async () => {}),
        parse: (record) => this.intake.parse(record),
        position: (partition) => {
          // A seek stays pending in a partition that the consumer has just lost.
          const { seekTo, read } = partitions.get(partition)
          return seekTo ?? read
        },
        leaderEpoch: (partition) => partitions.get(partition).leaderEpoch,
        lostPositions: () => partitions.all.flatMap(({ lost }) => lost ?? []),
        reportProblem: (problem) => scope.waits.set('connector', problem),
      },
    }
  }

  /** The consumer does not deliver transaction markers and aborted records. */
  onBatch(fetched: readonly Fetched[]): void {
    for (const { state, offset, leaderEpoch } of fetched) {
      state.leaderEpoch = leaderEpoch
      if (state.lost === undefined) state.read = state.queue[0]?.offset ?? offset
    }
  }
}

const isUnparsed = (record: SinkRecord) => record.valueSchema === UNPARSED.schema

/** Passes on each record with its bytes, and a record that cannot be converted with its error. */
class CompleteIntake extends SinkIntake {
  constructor(scope: TaskScope, pipeline: Pipeline, parsesJson: boolean) {
    super(scope, pipeline)
    pipeline.defersJson = parsesJson
    // Tables reject a record with a changed value. Other sinks get the same value as in Kafka, and report a gap.
    const exact = parsesJson ? new ExactDecoder(pipeline, scope.gaps.noteLoss) : undefined
    if (exact !== undefined && pipeline.hasTransforms) this.decoder = exact
  }

  parse(record: SinkRecord): SinkRecord {
    if (!isUnparsed(record)) return record
    const item = record.consumed!
    let parsed: SinkRecord
    try {
      const { schema, value } = this.pipeline.parseValue(item)
      parsed = { ...record, valueSchema: schema, value }
    } catch (error) {
      if (error instanceof AssertionError) throw error
      parsed = this.substitute({ item, stage: this.pipeline.stage, error })
    }
    const { gaps } = this.scope
    if (gaps.hasLosses) gaps.reportLosses(formatPosition(item), parsed.error !== undefined)
    return parsed
  }

  protected override readonly substitute = ({ item, stage, error }: Failure<ConsumedRecord>): SinkRecord => {
    const record = {
      ...this.pipeline.withoutContent(item),
      consumed: item,
      error: error instanceof Error ? error : new Error(String(error)),
    }
    this.failedStages.set(record, stage)
    return record
  }

  protected override keepOriginal(record: { consumed?: ConsumedRecord }, consumed: ConsumedRecord): void {
    record.consumed = consumed
  }
}
