import type { Client } from '@ottla/client'
import { type LinkImage, linkStateOf } from '@ottla/metadata'
import { endsWithin, Mutex, type Timer } from '@ottla/platform'
import { KafkaError } from '@ottla/protocol'
import { reportBug } from '../link-bugs.ts'
import type { LinkContext } from '../link-context.ts'
import { syncAcls } from './acl-sync.ts'
import { GroupSync } from './group-sync.ts'
import { abridge, collectProblems } from './problems.ts'
import { Progress } from './progress.ts'
import { withRegistries } from './registries.ts'
import { SchemaHistories } from './schema-histories.ts'
import { SchemaSync } from './schema-sync.ts'
import { openSource, readSourceSettings } from './source-settings.ts'
import { checkClusterId } from './source-topics.ts'
import { type LinkedTopic, listTopics } from './stored-links.ts'
import { TopicSync } from './topic-sync.ts'

/** Short timeouts, because every step is repeated anyway, and an operator may be waiting for the error. */
export const SOURCE_TIMEOUTS = {
  retryTimeoutMs: 3_000,
  'request.timeout.ms': 10_000,
  'socket.connection.setup.timeout.ms': 5_000,
}

/** How long a description or failover waits for the end offsets of a source that may be gone. */
const PROBE_MS = 2_000
/** Schemas take several requests for each subject, so they are copied only in every sixth interval. */
const SCHEMA_INTERVALS = 6
const SOURCE_LINKS_INTERVALS = 12

/** Periodically copies everything but the records of one link. It runs on the link coordinator. */
export class LinkSync {
  readonly context: LinkContext
  readonly progress: Progress
  readonly topics: TopicSync
  readonly groups: GroupSync
  /** When a sync last ended without a problem, or -1. */
  syncedMs = -1
  isStopped = false
  /** The names of the source's own open links. */
  sourceLinks: readonly string[] = []
  readonly schemas: SchemaSync
  readonly histories = new SchemaHistories()
  readonly #mutexes = { metadata: new Mutex(), schemas: new Mutex() }
  readonly #problems = { metadata: [] as string[], schemas: [] as string[], bugs: [] as string[] }
  readonly #timers = new Map<string, Timer>()
  #link: LinkImage
  #source: { readonly client: Promise<Client>; readonly settings: string } | undefined

  constructor(context: LinkContext, link: LinkImage) {
    this.context = context
    this.#link = link
    this.progress = new Progress(context, link.name)
    this.schemas = new SchemaSync(context)
    this.topics = new TopicSync(context)
    this.groups = new GroupSync(context, this.progress, this.topics)
    void this.#repeat('metadata', 1, () => this.syncMetadata())
    void this.#repeat('schemas', SCHEMA_INTERVALS, () => this.syncSchemas(false))
    void this.#repeat('links', SOURCE_LINKS_INTERVALS, () => this.#listSourceLinks())
  }

  get link(): LinkImage {
    this.#link = linkStateOf(this.context.metadata.image).links.get(this.#link.name) ?? this.#link
    return this.#link
  }

  get problems(): string[] {
    return this.#isDone() ? [] : Object.values(this.#problems).flat()
  }

  stop(): void {
    this.isStopped = true
    for (const timer of this.#timers.values()) timer.cancel()
    this.#closeSource()
  }

  /** Returns a client that has just reached the right cluster. It is replaced when the address or credentials change. */
  async connect(): Promise<Client> {
    const { context, link } = this
    const settings = JSON.stringify([link.bootstrapServers, (await readSourceSettings(context, link)).client])
    if (this.isStopped) throw new KafkaError('NOT_COORDINATOR', 'the link coordinator has changed')
    if (this.#source?.settings !== settings) this.#closeSource()
    this.#source ??= { settings, client: openSource(context, link, SOURCE_TIMEOUTS) }
    const opened = this.#source
    try {
      const client = await opened.client
      checkClusterId(link, (await client.metadata.ask(await client.anyConnection(), [])).clusterId)
      return client
    } catch (error) {
      if (this.#source === opened) this.#closeSource()
      throw error
    }
  }

  /** Refreshes the source's end offsets. Returns false if they have not all arrived within a short time. */
  async probe(topics: readonly LinkedTopic[]): Promise<boolean> {
    const asking = collectProblems('the source', async () => {
      await this.progress.askSource(await this.connect(), topics)
      return []
    })
    return (await endsWithin(this.context.platform.clock, PROBE_MS, asking)) && (await asking).length === 0
  }

  /** Copies topics, ACLs and group offsets, and returns the problems. `promoted` selects topics for a final sync. */
  syncMetadata(promoted?: (name: string) => boolean): Promise<string[]> {
    return this.#mutexes.metadata.runExclusive(async () => {
      const problems = await collectProblems('the source', async () => {
        const { context, link } = this
        const source = await this.connect()
        const copied = () => listTopics(context, link.name, 'copying').filter(({ name }) => promoted?.(name) ?? true)
        return [
          ...(await collectProblems('topics', () => this.topics.run(source, link, promoted))),
          ...(link.syncsAcls ? await collectProblems('ACLs', () => syncAcls(context, source, link)) : []),
          ...(await collectProblems('groups', () =>
            this.groups.run(source, link, this.topics.withoutSuspects(copied()), promoted !== undefined),
          )),
          ...(await collectProblems('connectors', async () => {
            await this.histories.follow(source, this.topics.withoutSuspects(copied()))
            return []
          })),
        ]
      })
      if (promoted === undefined) this.#noteProblems('metadata', problems)
      if (problems.length === 0) this.syncedMs = this.context.platform.clock.now()
      return problems
    })
  }

  syncSchemas(isFinal: boolean): Promise<string[]> {
    return this.#mutexes.schemas.runExclusive(async () => {
      const isStopped = () => this.isStopped || this.#isDone()
      const copy = () =>
        withRegistries(this.context, this.link, (both) => this.schemas.run(both, this.link, isFinal, isStopped))
      const problems = this.link.syncsSchemas ? await collectProblems('schemas', copy) : []
      this.#noteProblems('schemas', problems)
      return problems
    })
  }

  /** Only Ottla has links, and it lists them only for a user who may describe the cluster. A failure is thus normal. */
  #listSourceLinks(): Promise<unknown> {
    return collectProblems('links', async () => {
      const links = await (await this.connect()).admin.links.list()
      this.sourceLinks = links.filter(({ isClosed }) => !isClosed).map(({ name }) => name)
      return []
    })
  }

  #noteProblems(part: 'metadata' | 'schemas', found: readonly string[]): void {
    const problems = abridge(found)
    if (problems.length > 0 && problems.join() !== this.#problems[part].join() && !this.isStopped) {
      this.context.platform.logger.warn(
        { link: this.link.name, problems },
        'a cluster link cannot copy everything; retrying',
      )
    }
    this.#problems[part] = problems
  }

  /** Whether all topics are promoted, and no more can follow. */
  #isDone(): boolean {
    const { name, isClosed, topicPattern, topics: names } = this.link
    if (!isClosed && topicPattern !== null) return false
    const topics = listTopics(this.context, name)
    const linked = new Set(topics.map((topic) => topic.name))
    const { deleted } = linkStateOf(this.context.metadata.image)
    return (
      topics.every(({ state }) => state === 'promoted') &&
      (isClosed || names.every((each) => linked.has(each) || deleted.get(each) === name))
    )
  }

  async #repeat(part: string, intervals: number, sync: () => Promise<unknown>): Promise<void> {
    try {
      if (this.#isDone()) this.#closeSource()
      else await sync()
    } catch (error) {
      this.#problems.bugs.push(`${part}: ${reportBug(this.context.platform.logger, { link: this.link.name }, error)}`)
      return
    }
    if (this.isStopped) return
    const delayMs = intervals * this.context.config().clusterLinkSyncIntervalMs
    this.#timers.set(
      part,
      this.context.platform.clock.setTimer(delayMs, () => void this.#repeat(part, intervals, sync)),
    )
  }

  #closeSource(): void {
    // `connect` reports a client that could not be created.
    void this.#source?.client.then(
      (client) => client.close(),
      () => undefined,
    )
    this.#source = undefined
  }
}
