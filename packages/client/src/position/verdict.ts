import type { Gap, GapCode } from '@ottla/platform/gaps'
import { KafkaError } from '@ottla/protocol'
import type { Position } from './position.ts'

type Finding =
  | {
      /** The position is still valid. */
      readonly kind: 'continues'
    }
  | {
      /** A link or a restore has copied the log to this cluster. */
      readonly kind: 'moved'
      /** The offset up to which the log was copied. If it is before the position, records were lost. */
      readonly copyEnd: number
    }
  | {
      /** The topic was deleted and created again. */
      readonly kind: 'recreated'
    }
  | {
      /** The log has lost records that were read, and new ones get their offsets. */
      readonly kind: 'truncated'
    }
  | {
      /** Records were deleted before they were read. */
      readonly kind: 'overtaken'
    }
  | {
      /** The reader was behind for longer than `delete.retention.ms`, and compaction has removed unread records. */
      readonly kind: 'tombstonesLost'
    }
  | {
      /** The topic has gained partitions. */
      readonly kind: 'partitionsAdded'
    }
  | {
      /** The position cannot be checked. */
      readonly kind: 'unknown'
      /**
       * `missing`: the partition does not exist. `no-id`: the position has no topic id. `other-cluster`: it is from an
       * unrelated cluster.
       */
      readonly reason: 'missing' | 'no-id' | 'other-cluster'
    }

/** The result of comparing a position with the cluster. */
export type Verdict = Finding & {
  /** The position that was checked. */
  readonly before: Position
  /**
   * The position from which a reader that accepts the verdict misses no more records. It has the log's current
   * identity. A verdict names only the most serious finding, and checking `next` returns the following one.
   */
  readonly next: Position
}

export type VerdictHandlers<Result> = {
  readonly [Kind in Verdict['kind']]: (verdict: Extract<Verdict, { kind: Kind }>) => Result
}

/** Calls the handler of a verdict. The type requires one for each kind, so that no reader overlooks any. */
export function onVerdict<Result>(verdict: Verdict, handlers: VerdictHandlers<Result>): Result {
  return (handlers[verdict.kind] as (verdict: Verdict) => Result)(verdict)
}

/** Returns a clause that says what has happened, with the offsets and IDs. */
export function describeVerdict(verdict: Verdict): string {
  const { before, next } = verdict
  const { topic, offset } = before
  const name = `${topic}-${before.partition}`
  return onVerdict(verdict, {
    continues: () => `${name} continues at offset ${offset}`,
    moved: ({ copyEnd }) =>
      copyEnd < offset
        ? `${name} lost offsets ${copyEnd} to ${offset - 1} when it moved`
        : `${name} has moved, and continues at offset ${offset}`,
    recreated: () =>
      `the topic ${topic} was deleted and created again: it had the ID ${before.topicId}, and has ${next.topicId}`,
    truncated: () => `${name} was truncated to offset ${next.offset} after it was read up to offset ${offset}`,
    overtaken: () => `offsets ${offset} to ${next.offset - 1} of ${name} were deleted before they were read`,
    tombstonesLost: () =>
      `${name} was not read for longer than delete.retention.ms, so compaction may have removed tombstones after offset ${offset}`,
    partitionsAdded: () =>
      `the topic ${topic} has grown from ${before.partitionCount} to ${next.partitionCount} partitions`,
    unknown: ({ reason }) =>
      ({
        missing: `${name} does not exist`,
        'no-id': `offset ${offset} of ${name} was stored without a topic ID`,
        'other-cluster': `offset ${offset} of ${name} is from the cluster ${before.clusterId}, and the topic in ${next.clusterId} is not known to be a copy`,
      })[reason],
  })
}

/** Returns the gap in the result of a reader that continues at `next`, or undefined if the verdict shows none. */
export function gapOf(verdict: Verdict): Gap | undefined {
  const { before, next } = verdict
  const detail = describeVerdict(verdict)
  const inTopic = (code: GapCode, at: Gap['at']) => ({ code, subject: before.topic, at, detail })
  const inPartition = (code: GapCode) => ({
    code,
    subject: `${before.topic}-${before.partition}`,
    at: `${next.topicId} ${before.offset}`,
    detail,
  })
  return onVerdict<Gap | undefined>(verdict, {
    continues: () => undefined,
    moved: ({ copyEnd }) => (copyEnd < before.offset ? inPartition('LOG_TRUNCATED') : undefined),
    recreated: () => inTopic('TOPIC_RECREATED', next.topicId),
    truncated: () => inPartition('LOG_TRUNCATED'),
    overtaken: () => inPartition('READER_OVERTAKEN'),
    tombstonesLost: () => inPartition('TOMBSTONES_LOST'),
    partitionsAdded: () => inTopic('PARTITIONS_ADDED', next.partitionCount),
    unknown: ({ reason }) => (reason === 'other-cluster' ? inTopic('TOPIC_MOVED', next.topicId) : undefined),
  })
}

/** An `OFFSET_OUT_OF_RANGE` with its cause. */
export class LostPositionError extends KafkaError {
  readonly verdict: Verdict

  constructor(verdict: Verdict) {
    super('OFFSET_OUT_OF_RANGE', describeVerdict(verdict))
    this.verdict = verdict
  }
}
