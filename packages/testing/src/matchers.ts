import type { ApiName } from './requests/api-names.ts'
import type { RequestFilter } from './requests/recorded-requests.ts'
import { TestKafka } from './test-kafka.ts'
import type { RecordPattern } from './topics/record-patterns.ts'
import { TestGroup } from './topics/test-group.ts'
import { counted, listed, shown } from './topics/test-record.ts'
import { type ExpectRecordsOptions, type ReadOptions, TestTopic } from './topics/test-topic.ts'
import { type Condition, failureText, settle, type WaitOptions } from './waiting.ts'

/** Options of `toHaveReceived`. */
export interface ReceivedOptions extends RequestFilter, WaitOptions {
  /** The exact number of requests to expect. The default is at least one. */
  readonly times?: number
}

/**
 * Asynchronous matchers for jest and vitest. Each waits for its condition, or with `.not` for the opposite, so it must
 * be awaited.
 */
export interface KafkaMatchers {
  /** Expects a topic to contain exactly these records, or this many. */
  toHaveRecords(expected: number | readonly RecordPattern[], options?: ExpectRecordsOptions): Promise<void>
  /** Expects a topic to contain a matching record, among any others. */
  toContainRecord(pattern: RecordPattern, options?: ReadOptions & WaitOptions): Promise<void>
  /**
   * Expects a group to have committed every record of its partitions, or a share group to have finished every record.
   */
  toBeCaughtUp(options?: WaitOptions): Promise<void>
  /** Expects a `TestKafka` to have received client requests of this API. */
  toHaveReceived(api: ApiName, options?: ReceivedOptions): Promise<void>
}

export interface MatcherResult {
  readonly pass: boolean
  readonly message: () => string
}

type Matcher<Name extends keyof KafkaMatchers> = (
  this: { readonly isNot?: boolean },
  received: unknown,
  ...args: Parameters<KafkaMatchers[Name]>
) => Promise<MatcherResult>

/**
 * The matchers for `expect.extend`. Importing `@ottla/testing/vitest` or `@ottla/testing/jest` registers them and adds
 * their types.
 */
export const matchers: { readonly [Name in keyof KafkaMatchers]: Matcher<Name> } = {
  async toHaveRecords(received, expected, options) {
    if (!(received instanceof TestTopic)) throw wrongSubject('toHaveRecords', "kafka.topic('name')")
    return resultOf(received.hasRecords(expected, options), this.isNot)
  },
  async toContainRecord(received, pattern, options) {
    if (!(received instanceof TestTopic)) throw wrongSubject('toContainRecord', "kafka.topic('name')")
    return resultOf(received.containsRecord(pattern, options), this.isNot)
  },
  async toBeCaughtUp(received, options) {
    if (!(received instanceof TestGroup)) throw wrongSubject('toBeCaughtUp', "kafka.group('id')")
    return resultOf(received.isCaughtUp(options), this.isNot)
  },
  async toHaveReceived(received, api, options = {}) {
    if (!(received instanceof TestKafka)) throw wrongSubject('toHaveReceived', 'kafka')
    return resultOf(hasReceived(received, api, options), this.isNot)
  },
}

async function resultOf<Value>(condition: Condition<Value>, isNot = false): Promise<MatcherResult> {
  const verdict = await settle(condition, !isNot)
  return { pass: verdict.holds, message: () => failureText(condition, verdict, isNot) }
}

function wrongSubject(matcher: string, subject: string): TypeError {
  return new TypeError(`${matcher} works on expect(${subject})`)
}

function hasReceived(kafka: TestKafka, api: ApiName, options: ReceivedOptions): Condition<undefined> {
  const { times, timeout = kafka.timeout, ...filter } = options
  const wanted = times === undefined ? `a ${api} request` : counted(times, `${api} request`)
  const narrowed = Object.keys(filter).length === 0 ? '' : ` with ${shown(filter)}`
  const look = async () => {
    const count = kafka.requests(api, filter).length
    const all = kafka.requests(api)
    const lines = listed(all, ({ clientId, brokerId, topics }) => shown({ clientId, brokerId, topics }))
    return {
      holds: times === undefined ? count > 0 : count === times,
      value: undefined,
      explain: (isNot: boolean) =>
        `Expected Kafka ${isNot ? 'not ' : ''}to receive ${wanted}${narrowed}\n` +
        `It received ${counted(all.length, `${api} request`)}${narrowed && `, ${count} of them matching`}${lines}`,
    }
  }
  return { timeout, look }
}
