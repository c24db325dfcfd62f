import type { Client } from '@ottla/client'
import { findLinkCoordinator, type LinkImage, type LinkState, linkStateOf } from '@ottla/metadata'
import { endsWithin, Mutex, shorten } from '@ottla/platform'
import { KafkaError, type MessageInput, type Uuid } from '@ottla/protocol'
import type { LinkCommand, LinkPeerQuery, LinkPeerReport, LinkReport } from '@ottla/protocol/records'
import { reportBug } from '../link-bugs.ts'
import type { LinkContext } from '../link-context.ts'
import type { LinkControl } from '../link-contract.ts'
import { linkSyncMetrics } from '../link-sync-metrics.ts'
import { Cutover } from './cutover.ts'
import { defineLink } from './link-definition.ts'
import { describeLink, toDefinition } from './link-report.ts'
import { LinkSync } from './link-sync.ts'
import { answerPeer } from './peers.ts'
import { abridge } from './problems.ts'
import { openSource } from './source-settings.ts'
import { changeLink, stepTopics } from './stored-links.ts'

type Report = MessageInput<LinkReport>

/** A command waits at most this long. The client repeats it for a longer wait. */
const WAIT_MAX_MS = 10_000
const POLL_MS = 200

/** Serves the requests about cluster links, and runs the links while this broker is their coordinator. */
export class LinkService implements LinkControl {
  readonly #context: LinkContext
  readonly #isRunning: () => boolean
  readonly #running = new Map<string, { readonly sync: LinkSync; readonly cutover: Cutover }>()
  /** Serializes changes of definitions, each of which builds on the stored one. */
  readonly #defining = new Mutex()
  #state: LinkState | undefined

  constructor(context: LinkContext, isRunning: () => boolean) {
    this.#context = context
    this.#isRunning = isRunning
    context.platform.metrics.observeAll?.(linkSyncMetrics.problems, () =>
      Array.from(this.#running, ([link, { sync, cutover }]) => ({
        labels: { link },
        value: sync.problems.length + cutover.obstacles.length,
      })),
    )
  }

  /** Starts and stops links to match the metadata. */
  reconcile(): void {
    const { metadata, brokerId } = this.#context
    const isCoordinator = this.#isRunning() && findLinkCoordinator(metadata.image) === brokerId
    const state = isCoordinator ? linkStateOf(metadata.image) : undefined
    if (state === this.#state) return
    this.#logFailures(state)
    this.#state = state
    for (const [name, { sync }] of this.#running) {
      if (state?.links.has(name)) continue
      sync.stop()
      this.#running.delete(name)
    }
    for (const [name, link] of state?.links ?? []) {
      if (this.#running.has(name)) continue
      const sync = new LinkSync(this.#context, link)
      this.#running.set(name, { sync, cutover: new Cutover(sync) })
    }
    for (const { cutover } of this.#running.values()) cutover.resume()
  }

  openSource(link: LinkImage): Promise<Client> {
    return openSource(this.#context, link)
  }

  async reportTopic(topicId: Uuid, state: 'failed' | 'copying', cause: string): Promise<void> {
    const name = linkStateOf(this.#context.metadata.image).topics.get(topicId)?.link
    if (name !== undefined) await stepTopics(this.#context, { name, steps: [{ topicId, state, cause }] })
  }

  answerPeer(query: LinkPeerQuery): Promise<LinkPeerReport> {
    return answerPeer(this.#context, query)
  }

  /** Describes one link, or all. */
  describe(name: string | null): Promise<Report> {
    return this.#respond(() => this.#describe(name === null ? [...this.#running.keys()].sort() : [name]))
  }

  /** Runs an operator's command. `isCancelled` returns true once the client has gone. */
  run(command: LinkCommand, isCancelled: () => boolean): Promise<Report> {
    const { action, name } = command
    return this.#respond(async () => {
      if (action === 'create' || action === 'alter') return this.#define(command)
      if (action === 'promote' || action === 'failover') return this.#cutOver(command, isCancelled)
      if (action !== 'delete' && action !== 'acknowledge')
        throw new KafkaError('INVALID_REQUEST', 'this release does not know that link command')
      this.#find(name)
      await changeLink(this.#context, { action, name, topicNames: command.topics ?? [] })
      return {}
    })
  }

  #logFailures(next: LinkState | undefined): void {
    const { metadata, platform } = this.#context
    for (const [id, { link, state, cause }] of next?.topics ?? []) {
      if (state !== 'failed' || this.#state?.topics.get(id)?.state === 'failed') continue
      platform.logger.error(
        { link, topic: metadata.image.topicsById.get(id)?.name, cause },
        'a linked topic has failed',
      )
    }
  }

  async #define(command: LinkCommand): Promise<Report> {
    const { action, name } = command
    await this.#defining.runExclusive(async () => {
      const link = await defineLink(this.#context, command, action === 'alter' ? this.#find(name).sync.link : undefined)
      await changeLink(this.#context, { action, ...toDefinition(link) })
    })
    const { sync } = this.#find(name)
    await endsWithin(
      this.#context.platform.clock,
      WAIT_MAX_MS,
      Promise.all([sync.syncMetadata(), sync.syncSchemas(false)]),
    )
    return this.#describe([name])
  }

  async #cutOver({ action, name, topics, stillMs, waitMs }: LinkCommand, isCancelled: () => boolean): Promise<Report> {
    const { clock } = this.#context.platform
    const untilMs = clock.monotonicMs() + Math.min(waitMs, WAIT_MAX_MS)
    for (;;) {
      const { cutover } = this.#find(name)
      const obstacles = await (action === 'promote'
        ? cutover.promote(topics, stillMs, isCancelled)
        : cutover.failover(topics))
      if (obstacles.length === 0) return this.#describe([name])
      if (clock.monotonicMs() >= untilMs || isCancelled()) return { obstacles: abridge(obstacles) }
      await clock.sleep(POLL_MS)
    }
  }

  async #describe(names: readonly string[]): Promise<Report> {
    const links = names.map((name) => this.#find(name))
    return { links: await Promise.all(links.map(({ sync, cutover }) => describeLink(sync, cutover))) }
  }

  #find(name: string) {
    this.#requireCoordinator()
    const running = this.#running.get(name)
    if (running === undefined) throw new KafkaError('RESOURCE_NOT_FOUND', `there is no link ${name}`)
    return running
  }

  #requireCoordinator(): void {
    this.reconcile()
    if (this.#state === undefined) throw new KafkaError('NOT_COORDINATOR', 'this broker is not the link coordinator')
  }

  async #respond(work: () => Promise<Report>): Promise<Report> {
    try {
      this.#requireCoordinator()
      return await work()
    } catch (cause) {
      const error =
        cause instanceof KafkaError
          ? cause
          : new KafkaError('UNKNOWN_SERVER_ERROR', reportBug(this.#context.platform.logger, {}, cause))
      return {
        errorCode: error.code,
        errorMessage: shorten(error.message, 8_000),
        coordinatorId: findLinkCoordinator(this.#context.metadata.image),
      }
    }
  }
}
