import { asExtension, extensionIn, KafkaError, type MessageInput } from '@ottla/protocol'
import {
  alterPartitionReassignmentsApi,
  type ListPartitionReassignmentsResponse,
  listPartitionReassignmentsApi,
} from '@ottla/protocol/messages'
import { type LinkCommand, type LinkReport, linkCommand, linkQuery, linkReport } from '@ottla/protocol/records'
import type { Connection } from '../connection/connection.ts'
import { ClientError } from '../errors.ts'
import type { Router } from '../routing.ts'

/** The settings of a cluster link. Credentials are not among them: they are in the brokers' `cluster.link.config.dir`. */
export interface LinkSettings {
  /** Brokers of the source as `host:port`, separated by commas. */
  readonly source?: string | undefined
  /** The topics to copy, by name. */
  readonly topics?: readonly string[] | undefined
  /** An RE2 expression that selects more topics by their whole names, including future ones. Empty for none. */
  readonly topicPattern?: string | undefined
  /** The same for the topics that `topicPattern` must not select. */
  readonly excludePattern?: string | undefined
  /** The same for the groups whose offsets are copied. Defaults to all groups. */
  readonly groupPattern?: string | undefined
  /** Whether the link copies ACLs. */
  readonly syncsAcls?: boolean | undefined
  /** Whether the link copies the schema registry's subjects. */
  readonly syncsSchemas?: boolean | undefined
  /** The limit for each broker, or 0 for none. */
  readonly throttleBytesPerSecond?: number | undefined
}

/** The options of a promotion or failover. */
export interface CutoverOptions {
  /** Defaults to the whole link, which then takes no new topics. */
  readonly topics?: readonly string[] | undefined
  /** Defaults to 90 seconds, in which a transaction of a stopped producer usually times out, or to twice `stillMs` if that is longer. */
  readonly timeoutMs?: number | undefined
  /** Receives the reasons for waiting, every few seconds. */
  readonly onWait?: ((obstacles: readonly string[]) => void) | undefined
}

/** A topic of a cluster link. An offset or lag of -1 is unknown. */
export interface LinkedTopic {
  /** The name of the topic. */
  readonly name: string
  /** The state of the copy. It becomes writable when it is `promoted`. */
  readonly state: 'copying' | 'failed' | 'promoting' | 'failing-over' | 'promoted'
  /** Why the topic has failed, or which records it lacked at promotion. */
  readonly cause: string | null
  /** Why the copy may differ from its source, until `acknowledge` is called. */
  readonly warning?: string | null
  /** How many of the source's offsets are not copied. It no longer changes after promotion. */
  readonly lag: number
  /** The progress of each partition. */
  readonly partitions: readonly {
    /** The number of the partition, counted from 0. */
    readonly partition: number
    /** The end offset of the copy. */
    readonly copiedOffset: number
    /** The end offset in the source cluster. */
    readonly sourceEndOffset: number
  }[]
}

/** A group whose offsets a cluster link copies. */
export interface LinkedGroup {
  /** The id of the group. */
  readonly groupId: string
  /**
   * `synced` if the offsets are current. `behind`: the group has read records that are not copied yet. `ahead`: it has
   * higher offsets in this cluster. `active-here`: it has members in this cluster. `retrying`: setting the offsets has
   * failed.
   */
  readonly state: 'synced' | 'behind' | 'ahead' | 'active-here' | 'retrying'
  /** Whether the group has members in the source cluster. */
  readonly isActiveOnSource: boolean
  /** How far the copied offsets are below the source's, because the records are not copied yet. */
  readonly lag: number
}

/** The settings and state of a cluster link. */
export interface LinkDescription {
  /** The name of the link. */
  readonly name: string
  /** Brokers of the source cluster as `host:port`, separated by commas. */
  readonly bootstrapServers: string
  /** The id of the source cluster. */
  readonly sourceClusterId: string
  /** The topics to copy, by name. */
  readonly topicNames: readonly string[]
  /** An RE2 expression that selects further topics by their whole names, or null. */
  readonly topicPattern: string | null
  /** An RE2 expression for the topics that `topicPattern` must not select, or null. */
  readonly excludePattern?: string | null
  /** An RE2 expression for the groups whose offsets are copied. */
  readonly groupPattern: string
  /** Whether the link copies ACLs. */
  readonly syncsAcls: boolean
  /** Whether the link copies the schema registry's subjects. */
  readonly syncsSchemas: boolean
  /** The rate at which each broker may copy, or 0 for no limit. */
  readonly throttleBytesPerSecond: number
  /** Whether the whole link was promoted or failed over. */
  readonly isClosed: boolean
  /** False if the source has not reported all its end offsets just now. The lag is then the last known one. */
  readonly isSourceReachable: boolean
  /** When topics, settings and offsets were last copied without a problem, or -1. */
  readonly syncedMs: number
  /** The errors that are being retried. */
  readonly problems: readonly string[]
  /** The things on the source that the link leaves out. */
  readonly notes: readonly string[]
  /** The topics that the link has copied or is copying. */
  readonly topics: readonly LinkedTopic[]
  /** The groups whose offsets the link copies. */
  readonly groups: readonly LinkedGroup[]
}

type Carrier = Pick<ListPartitionReassignmentsResponse, 'errorCode' | 'errorMessage' | 'unknownTags'>

const WAIT_MS = 5_000
/** A command includes a full sync, which can take long with thousands of topics. */
const COMMAND_TIMEOUT_MS = 60_000
const SETTINGS = [
  'source',
  'topics',
  'topicPattern',
  'excludePattern',
  'groupPattern',
  'syncsAcls',
  'syncsSchemas',
  'throttleBytesPerSecond',
]

/**
 * Manages cluster links, which copy topics from another cluster with their offsets. Only Ottla has them. Available as
 * `client.admin.links`.
 *
 * @example
 * ```ts
 * import type { Client } from '@ottla/client'
 *
 * declare const client: Client
 * await client.admin.links.create({ name: 'old', source: 'kafka-1:9092', topics: ['orders'] })
 * // Later, when the applications on the source have stopped:
 * await client.admin.links.promote('old')
 * ```
 */
export class LinkAdmin {
  readonly #router: Router
  #coordinatorId = -1

  constructor(router: Router) {
    this.#router = router
  }

  /** Creates a link and its topics. It can be repeated with the same settings. */
  create({
    name,
    ...settings
  }: LinkSettings & {
    /** The name of the link. */
    readonly name: string
    /** Brokers of the source cluster as `host:port`, separated by commas. */
    readonly source: string
  }): Promise<LinkDescription> {
    return this.#define('create', name, settings)
  }

  /** Changes the given settings. Topics that are already linked stay linked. */
  alter(name: string, settings: LinkSettings): Promise<LinkDescription> {
    return this.#define('alter', name, settings)
  }

  /** Describes all links. */
  list(): Promise<LinkDescription[]> {
    return this.#describe(null)
  }

  /** Describes one link. Throws RESOURCE_NOT_FOUND if it does not exist. */
  async describe(name: string): Promise<LinkDescription> {
    return (await this.#describe(name))[0]!
  }

  /**
   * Makes topics writable once the source's end offsets have been the same for `stillMs` (2 seconds) and everything is
   * copied. Otherwise it rejects with REQUEST_TIMED_OUT and the reasons. It can be repeated.
   */
  promote(
    name: string,
    {
      stillMs = 2_000,
      ...options
    }: CutoverOptions & {
      /** How long the source must have had no new records, in milliseconds. Default: 2,000. */
      readonly stillMs?: number | undefined
    } = {},
  ): Promise<LinkDescription> {
    return this.#cutOver({ action: 'promote', name, stillMs }, options)
  }

  /** Makes topics writable without waiting for the source. Each topic's `lag` and `cause` say what is missing. */
  failover(name: string, options: CutoverOptions = {}): Promise<LinkDescription> {
    return this.#cutOver({ action: 'failover', name }, options)
  }

  /** Acknowledges the warnings of these topics. */
  async acknowledge(name: string, topics: readonly string[]): Promise<void> {
    await this.#run({ action: 'acknowledge', name, topics: [...topics] })
  }

  /** Deletes a link whose topics are all promoted. The topics remain. */
  async delete(name: string): Promise<void> {
    await this.#run({ action: 'delete', name })
  }

  async #define(action: string, name: string, settings: LinkSettings): Promise<LinkDescription> {
    const { source = null, topics, topicPattern = null, groupPattern = null, throttleBytesPerSecond } = settings
    checkOptions(settings, SETTINGS, { throttleBytesPerSecond })
    const { links } = await this.#run({
      action,
      name,
      source,
      topicPattern,
      excludePattern: settings.excludePattern ?? null,
      groupPattern,
      topics: topics === undefined ? null : [...topics],
      syncsAcls: Number(settings.syncsAcls ?? -1),
      syncsSchemas: Number(settings.syncsSchemas ?? -1),
      throttleBytesPerSecond: throttleBytesPerSecond ?? -1,
    })
    if (settings.excludePattern && links[0]?.excludePattern !== settings.excludePattern) {
      throw new KafkaError(
        'UNSUPPORTED_VERSION',
        `link ${name} is stored without its exclude pattern. Upgrade all brokers and controllers, and alter the link`,
      )
    }
    return links[0] as LinkDescription
  }

  async #cutOver(command: MessageInput<LinkCommand>, options: CutoverOptions): Promise<LinkDescription> {
    const { topics, timeoutMs = Math.max(90_000, 2 * (command.stillMs ?? 0)), onWait } = options
    checkOptions(options, ['topics', 'timeoutMs', 'onWait'], { stillMs: command.stillMs, timeoutMs })
    if (topics?.length === 0) throw new ClientError('invalid-argument', 'topics is empty; omit it for the whole link')
    const { clock } = this.#router
    const deadlineMs = clock.monotonicMs() + timeoutMs
    for (;;) {
      const waitMs = Math.ceil(Math.min(WAIT_MS, deadlineMs - clock.monotonicMs()))
      const { links, obstacles } = await this.#run({
        ...command,
        topics: topics === undefined ? null : [...topics],
        waitMs,
      })
      if (obstacles.length === 0) return links[0] as LinkDescription
      if (clock.monotonicMs() >= deadlineMs) {
        throw new KafkaError(
          'REQUEST_TIMED_OUT',
          `link ${command.name} is not promoted after ${timeoutMs} ms: ${obstacles.join('; ')}`,
        )
      }
      onWait?.(obstacles)
    }
  }

  async #describe(name: string | null): Promise<LinkDescription[]> {
    const request = { topics: [], unknownTags: asExtension(linkQuery, { name }) }
    const report = await this.#ask('links', (connection) => connection.send(listPartitionReassignmentsApi, request))
    return report.links as LinkDescription[]
  }

  /** A command waits on the broker, so each kind has its own connection. */
  #run(command: MessageInput<LinkCommand>): Promise<LinkReport> {
    const request = { topics: [], unknownTags: asExtension(linkCommand, command) }
    return this.#ask(`link-${command.action}`, (connection) =>
      connection.send(alterPartitionReassignmentsApi, request, { timeoutMs: COMMAND_TIMEOUT_MS }),
    )
  }

  /** Sends a request to the link coordinator. That is usually the broker with the lowest id, and any other names it. */
  #ask(purpose: string, send: (connection: Connection) => Promise<Carrier>): Promise<LinkReport> {
    const router = this.#router
    return router.retrying(async () => {
      await router.metadata.refresh(await router.anyConnection(), [])
      const ids = [...router.metadata.brokers.keys()].sort((one, other) => one - other)
      if (ids.length === 0) throw new KafkaError('COORDINATOR_NOT_AVAILABLE', 'the cluster lists no brokers')
      for (const id of ids.includes(this.#coordinatorId) ? [this.#coordinatorId, ...ids] : ids) {
        const response = await send(await router.connectionTo(id, `control:${purpose}`))
        const report = extensionIn(linkReport, response)
        this.#coordinatorId = report?.coordinatorId ?? -1
        const { errorCode, errorMessage } = report ?? response
        const error = KafkaError.fromCode(errorCode, errorMessage ?? undefined)
        // A broker of a ZooKeeper cluster responds with NOT_CONTROLLER.
        if (error !== undefined && error.errorName !== 'NOT_CONTROLLER') throw error
        if (report !== undefined) return report
      }
      throw new KafkaError(
        'UNSUPPORTED_VERSION',
        'this cluster has no cluster links. Send the command to the Ottla cluster that receives the copy',
      )
    })
  }
}

/** A misspelt `topics` would promote the whole link, so unknown options are errors. */
function checkOptions(
  options: Pick<LinkSettings, 'topics'>,
  known: readonly string[],
  counts: Readonly<Record<string, number | undefined>>,
): void {
  const invalid = (message: string) => new ClientError('invalid-argument', message)
  const unknown = Object.keys(options).find((name) => !known.includes(name))
  if (unknown !== undefined) throw invalid(`${unknown} is not an option; expected ${known.join(', ')}`)
  if (options.topics !== undefined && !Array.isArray(options.topics))
    throw invalid('topics: expected an array of names')
  for (const [name, value = 0] of Object.entries(counts)) {
    if (!Number.isSafeInteger(value) || value < 0) throw invalid(`${name}=${value}: expected an integer of at least 0`)
  }
}
