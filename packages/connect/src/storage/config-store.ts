import type { Clock } from '@ottla/platform'
import { within } from '../runtime/waiting.ts'
import { type ConfigRecord, decodeConfigRecord, encodeConfigRecord } from './config-record.ts'
import { ConfigState } from './config-state.ts'
import type { OpenLog, RecordLog } from './record-log.ts'

const TIMEOUT_MS = 30_000

/** The config topic and the state built from its records. */
export class ConfigStore {
  readonly state = new ConfigState()
  readonly log: RecordLog
  readonly #clock: Clock
  readonly #listeners: ((record: ConfigRecord) => void)[] = []

  constructor(openLog: OpenLog, clock: Clock) {
    this.#clock = clock
    this.log = openLog((text, offset) => {
      // Advance past invalid records too, because all workers must reach the same offset.
      this.state.offset = offset + 1
      const record = decodeConfigRecord(text)
      this.state.apply(record)
      for (const listener of this.#listeners) listener(record)
    })
  }

  /** Registers a listener that is called for each later record, after the record has been applied. */
  onRecord(listener: (record: ConfigRecord) => void): void {
    this.#listeners.push(listener)
  }

  refresh(timeoutMs = TIMEOUT_MS): Promise<void> {
    return within(this.#clock, { timeoutMs, what: 'reading the config topic' }, this.log.readToEnd())
  }

  /** Writes records, and resolves once they have been read back into the state. */
  async write(records: readonly ConfigRecord[], writer: Pick<RecordLog, 'write'> = this.log): Promise<void> {
    const encoded = records.map(encodeConfigRecord)
    const written = writer.write(this.log.route?.(encoded) ?? encoded)
    await within(this.#clock, { timeoutMs: TIMEOUT_MS, what: 'writing the config topic' }, written)
    await this.refresh()
  }
}
