import { HttpError } from '@ottla/http-server'
import { pushAll } from '@ottla/platform'
import { History } from '@ottla/platform/history'
import { Audit } from './access/audit.ts'
import { Sessions } from './access/sessions.ts'
import type { ChangeName, ReadName, ResultOf } from './api.ts'
import type { Call, CallContext } from './calls/call.ts'
import { changes, reads } from './calls/index.ts'
import type { ConsoleOptions, Credentials } from './console-options.ts'
import { Masks } from './messages/masks.ts'
import type { Message } from './messages/message.ts'
import { type Search, type SearchEvent, searchPage } from './messages/search.ts'
import { messageQuery, Selection } from './messages/selection.ts'
import { type SqlEvent, streamResults } from './sql/query-results.ts'
import { sqlInput } from './sql/sql-requests.ts'

export type { Credentials } from './console-options.ts'
export { toHttpError } from './errors.ts'
export { isPushSelect } from './sql/statement-text.ts'

export interface HeadlessOptions
  extends Pick<
    ConsoleOptions,
    'kafka' | 'masks' | 'allowsSecretTopics' | 'openRegistry' | 'connectUrl' | 'sqlUrl' | 'platform'
  > {
  readonly isReadOnly: boolean
  /** Names the caller in audit lines, in place of a browser's address. */
  readonly auditAddress: string
  readonly connectCredentials?: Credentials | undefined
  readonly sqlCredentials?: Credentials | undefined
}

/** The input of a call, as in the query string or JSON body of the console's API. Each call validates its own. */
type Input = Readonly<Record<string, unknown>>

/**
 * The console's operations without its HTTP server, for programs that offer them in another protocol. They use one
 * login, and apply the same validation, masks and audit log as the console.
 *
 * @example
 * const operations = new HeadlessConsole({ kafka, platform, isReadOnly: true, auditAddress: 'report' })
 * const { rows } = await operations.read('topics', { sort: '-bytes' })
 * await operations.close()
 */
export class HeadlessConsole {
  readonly #options: HeadlessOptions
  readonly #masks: Masks
  readonly #audit: Audit
  readonly #sessions: Sessions
  #connecting: Promise<void> | undefined

  /** Throws a `UsageError` if a mask is invalid. */
  constructor(options: HeadlessOptions) {
    this.#options = options
    this.#masks = new Masks(options.masks ?? [])
    this.#audit = new Audit(options.platform)
    this.#sessions = new Sessions(options)
  }

  /** Connects to the brokers and starts to record history. The other methods call it, and try again if it failed. */
  connect(): Promise<void> {
    this.#connecting ??= this.#sessions.start(new History(this.#options.platform.clock)).catch((error: unknown) => {
      this.#connecting = undefined
      throw error
    })
    return this.#connecting
  }

  /**
   * Takes a new snapshot of the cluster, from which the calls about topics, groups and brokers respond. Returns
   * descriptions of the parts that could not be fetched. Rejects if the cluster cannot be reached.
   */
  async refresh(): Promise<readonly string[]> {
    const { watch } = await this.#context()
    const { gaps } = await watch.refresh()
    if (watch.failure !== undefined) throw watch.failure
    return gaps
  }

  async read<Name extends ReadName>(name: Name, input: Input = {}): Promise<ResultOf<Name>> {
    const { schema, run }: Call = reads[name]
    return (await run(await this.#context(name), schema.parse(input) as never)) as ResultOf<Name>
  }

  /** Runs a change and writes its audit line. Rejects in read-only mode. */
  async change<Name extends ChangeName>(action: Name, input: Input): Promise<ResultOf<Name>> {
    if (this.#options.isReadOnly) throw new HttpError(403, 'Changes are not allowed in read-only mode')
    const { schema, run, audited }: Call = changes[action]
    const [context, parsed] = [await this.#context(action), schema.parse(input) as never]
    const who = { user: undefined, address: this.#options.auditAddress, action }
    return (await this.#audit.recordCall(who, audited, parsed, () => run(context, parsed))) as ResultOf<Name>
  }

  /** Returns one page of decoded and masked messages. Pass its `rest` to get the next page. */
  async search(input: Input, page: Pick<Search, 'rest' | 'signal' | 'isPageFull'>): Promise<SearchEvent> {
    const [context, query] = [await this.#context(), messageQuery.parse(input)]
    const selection = await Selection.open(query, context, page.signal)
    const messages: Message[] = []
    let last: SearchEvent | undefined
    const emit = async (event: SearchEvent) => {
      pushAll(messages, event.messages)
      last = event
    }
    await searchPage({ ...page, client: context.client, query, selection, emit }).finally(() => selection.close())
    // `searchPage` always emits a final event.
    return { ...last!, messages }
  }

  /** Runs SQL that changes nothing, until it ends or `signal` aborts. Other SQL only emits an event with `isChange`. */
  async query(input: Input, signal: AbortSignal, emit: (event: SqlEvent) => void): Promise<void> {
    await streamResults(await this.#context('sql'), sqlInput.parse(input), signal, async (event) => emit(event))
  }

  async close(): Promise<void> {
    await Promise.allSettled([this.#connecting])
    await this.#sessions.stop()
  }

  async #context(callName = ''): Promise<CallContext> {
    await this.connect()
    const { connectUrl, sqlUrl, connectCredentials, sqlCredentials, allowsSecretTopics } = this.#options
    // Without sign-in, a successful start has created the console's own session.
    const session = this.#sessions.own!
    // A call sends its credentials to either the SQL server or Connect, and the names of all SQL calls contain `sql`.
    const credentials = callName.includes('sql') ? sqlCredentials : connectCredentials
    const shared = { masks: this.#masks, audit: this.#audit, connectUrl, sqlUrl, recorder: session.watch }
    return { ...session, ...shared, allowsSecretTopics, credentials }
  }
}
