/** A file in a log directory with records that a truncation has removed from a log. See docs/broker/lost-records.md. */
export interface TruncatedFile {
  /** The topic's name, shortened if the file's name would be too long. */
  readonly topic: string
  readonly partition: number
  /** The time of the truncation, which its files share. */
  readonly timeMs: number
  readonly baseOffset: number
  /** False if a crash has left it unknown whether the records were committed. */
  readonly isCommitted: boolean
}

const TOPIC_LENGTH_MAX = 180
const NAME = /^(.+)-(\d+)\.(\d+)\.(\d{20})\.(committed|uncertain)\.truncated$/

export function truncatedFileName({ topic, partition, timeMs, baseOffset, isCommitted }: TruncatedFile): string {
  const log = `${topic.slice(0, TOPIC_LENGTH_MAX)}-${partition}`
  const offset = String(baseOffset).padStart(20, '0')
  return `${log}.${Math.floor(timeMs)}.${offset}.${isCommitted ? 'committed' : 'uncertain'}.truncated`
}

/** Returns undefined for any other name. */
export function parseTruncatedFileName(name: string): TruncatedFile | undefined {
  const [, topic, partition, timeMs, baseOffset, kind] = NAME.exec(name) ?? []
  if (topic === undefined) return undefined
  const numbers = { partition: Number(partition), timeMs: Number(timeMs), baseOffset: Number(baseOffset) }
  return { topic, ...numbers, isCommitted: kind === 'committed' }
}
