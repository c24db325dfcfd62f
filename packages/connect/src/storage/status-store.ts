import type { Platform } from '@ottla/platform'
import { KafkaError } from '@ottla/protocol'
import { type Job, parseJob } from './job.ts'
import type { OpenLog, RecordLog, TextRecord } from './record-log.ts'
import { decodeStatusRecord, encodeStatusRecord, type JobStatus, type StatusRecord } from './status-record.ts'

const RETRY_MS = 2_000

/** The status topic: the state of each job, and the topics that each connector has used (KIP-558). */
export class StatusStore {
  readonly log: RecordLog
  readonly statuses = new Map<Job, JobStatus>()
  readonly #platform: Pick<Platform, 'clock' | 'logger'>
  readonly #topics = new Map<string, Set<string>>()
  readonly #listeners: ((job: Job) => void)[] = []
  /** The newest record of each key until it is written. A retry of an older one would overwrite it. */
  readonly #unwritten = new Map<string, TextRecord>()

  constructor(openLog: OpenLog, platform: Pick<Platform, 'clock' | 'logger'>) {
    this.#platform = platform
    this.log = openLog((text) => this.#apply(decodeStatusRecord(text)))
  }

  onStatus(listener: (job: Job) => void): void {
    this.#listeners.push(listener)
  }

  /** Writes a status in the background, in call order. Null deletes the status. */
  put(job: Job, status: JobStatus | null): void {
    this.#writeLater({ job, status })
  }

  topicsOf(connector: string): string[] {
    return [...(this.#topics.get(connector) ?? [])]
  }

  trackTopic(job: Job, topic: string): void {
    const { connector, task } = parseJob(job)
    if (this.#topics.get(connector)?.has(topic)) return
    const record = { topic, connector, use: { task, discoverTimestamp: this.#platform.clock.now() } }
    // Apply the topic usage record to the local state now. Otherwise every batch would write the record again until it
    // is read back from the status topic.
    this.#apply(record)
    this.#writeLater(record)
  }

  resetTopics(connector: string): void {
    for (const topic of this.topicsOf(connector)) this.#writeLater({ topic, connector, use: null })
    this.#topics.delete(connector)
  }

  #writeLater(record: StatusRecord): void {
    const text = encodeStatusRecord(record)
    this.#unwritten.set(text.key, text)
    void this.#write(text)
  }

  /** The producer retries through an outage, but not while an ACL is missing or its login is rejected. */
  async #write(text: TextRecord): Promise<void> {
    const { clock, logger } = this.#platform
    const isNewest = () => this.#unwritten.get(text.key) === text
    for (let attempt = 0; isNewest(); attempt++) {
      try {
        await this.log.write([text])
        break
      } catch (error) {
        const willRetry = error instanceof KafkaError && /AUTH\w+_FAILED$/.test(error.errorName)
        if (attempt === 0 || !willRetry) logger.error({ key: text.key, error, willRetry }, 'could not write a status')
        if (!willRetry) break
        await clock.sleep(RETRY_MS)
      }
    }
    if (isNewest()) this.#unwritten.delete(text.key)
  }

  #apply(record: StatusRecord): void {
    if ('job' in record) {
      if (record.status === null) this.statuses.delete(record.job)
      else this.statuses.set(record.job, record.status)
      for (const listener of this.#listeners) listener(record.job)
      return
    }
    const topics = this.#topics.get(record.connector) ?? new Set()
    if (record.use === null) topics.delete(record.topic)
    else topics.add(record.topic)
    if (topics.size === 0) this.#topics.delete(record.connector)
    else this.#topics.set(record.connector, topics)
  }
}
