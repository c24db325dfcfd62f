import { type AuditRules, type BrokerConfig, parseAuditRules } from '@ottla/broker-config'
import { boundedName, type Part, type Platform, RecentMap } from '@ottla/platform'
import { apisByKey, errorNameOf, KafkaError } from '@ottla/protocol'
import { createTopicsApi, type OffsetCommitRequest, offsetCommitApi } from '@ottla/protocol/messages'
import { parsePrincipals } from '@ottla/security/acl'
import type { AuthenticationEvent, AuthenticationHooks } from '../authentication/authentication-hooks.ts'
import type { AuthorizableRequest, Authorizer } from '../security/authorizer.ts'
import type { Request } from '../server/request.ts'
import type { RequestAudit } from '../server/request-accounting.ts'
import type { AuditEvent } from './audit-event.ts'
import { AuditFile } from './audit-file.ts'
import { AuditQueue } from './audit-queue.ts'
import { type AuditTopicParts, appendToTopic } from './audit-topic.ts'
import { adminApis, adminTests } from './audited-apis.ts'
import { auditedAuthorizer, type DecisionLog, type Explain } from './audited-authorizer.ts'
import { type Change, changesByApi } from './audited-changes.ts'

/** Strings in an event are truncated to this length, because clients control most of them. */
const TEXT_LENGTH_MAX = 1_024
const REPEATS_MAX = 50_000

/**
 * Records the logins, authorization decisions and administrative changes of one node. Loaded only if `audit.log.dir` or
 * `audit.log.topic` is set.
 */
export class AuditLog implements DecisionLog, RequestAudit {
  readonly topic: string | undefined
  readonly #platform: Platform
  readonly #config: BrokerConfig
  readonly #isRecorded: AuditRules
  readonly #superUsers: ReadonlySet<string>
  /** When each allowed access was last recorded. */
  readonly #recordedMs: RecentMap<number>
  readonly #queues = new Map<'file' | 'topic', AuditQueue>()

  constructor(platform: Platform, config: BrokerConfig) {
    this.topic = config.auditLogTopic
    this.#platform = platform
    this.#config = config
    this.#isRecorded = parseAuditRules(config.auditLogRules)!
    this.#superUsers = new Set(parsePrincipals(config.superUsers ?? ''))
    this.#recordedMs = new RecentMap({ sizeMax: REPEATS_MAX, idleMsMax: config.auditLogRepeatIntervalMs })
    if (config.auditLogDir !== undefined) this.#addQueue('file')
    if (this.topic !== undefined && config.processRoles.includes('broker')) this.#addQueue('topic')
    if (this.#queues.size === 0) platform.logger.warn({}, 'a controller records audit events only with audit.log.dir')
  }

  /**
   * Returns the component that writes the audit file, for the node to start and stop. Its start fails if the file
   * cannot be written.
   */
  fileParts(): Part[] {
    const { auditLogDir, nodeId, auditLogFileBytes: bytesMax, auditLogFileBackups: backupCount } = this.#config
    const queue = this.#queues.get('file')
    if (queue === undefined) return []
    const file = new AuditFile({ disk: this.#platform.disk, folder: auditLogDir!, nodeId, bytesMax, backupCount })
    const start = () => file.prepare().then(() => queue.open((lines) => file.append(lines)))
    return [{ name: 'audit file', start, stop: () => queue.close() }]
  }

  /**
   * Returns the component that writes the audit topic, for the node to start and stop. The component must be stopped
   * before the broker gives up partition leadership.
   */
  topicParts(partsOf: () => AuditTopicParts): Part[] {
    const queue = this.#queues.get('topic')
    if (queue === undefined) return []
    const options = { name: this.topic!, clock: this.#platform.clock, config: this.#config }
    const start = async () => queue.open((lines) => appendToTopic({ ...options, ...partsOf() }, lines))
    return [{ name: 'audit topic', start, stop: () => queue.close() }]
  }

  watch(authorizer: Authorizer, explain: Explain): Authorizer {
    return auditedAuthorizer(authorizer, this, explain)
  }

  /** Wraps the application's authentication hooks so that the audit log is notified too. */
  hooksAround(hooks: AuthenticationHooks | undefined): AuthenticationHooks {
    const onAuthentication = (login: AuthenticationEvent) => {
      this.onAuthentication(login)
      hooks?.onAuthentication?.(login)
    }
    return { ...hooks, onAuthentication }
  }

  onAuthentication(login: AuthenticationEvent): void {
    const { outcome, clientHost, listenerName: listener, mechanism } = login
    const who =
      login.outcome === 'succeeded'
        ? { principal: login.principal }
        : { principal: undefined, claimedUser: login.claimedUser, reason: login.reason }
    const event = { event: 'authentication', outcome, ...who, clientHost, listener, mechanism } as const
    if (this.#isRecorded(event)) this.#add(event, false)
  }

  onDecision(request: AuthorizableRequest, decision: Decided, reason: () => string | undefined): boolean {
    const { outcome, operation, resourceType, resourceName } = decision
    const event = {
      event: 'authorization',
      outcome,
      ...originOf(request),
      operation,
      resourceType,
      resourceName,
    } as const
    if (!this.#isRecorded(event)) return true
    if (outcome === 'allowed' && this.#config.auditLogRepeatIntervalMs > 0) {
      const key = JSON.stringify(
        [request.principal, request.clientHost, request.apiKey, operation, resourceType, resourceName]
          .map(String)
          .map(boundedName),
      )
      const nowMs = this.#platform.clock.monotonicMs()
      const lastMs = this.#recordedMs.get(key, nowMs)
      if (lastMs !== undefined && nowMs - lastMs < this.#config.auditLogRepeatIntervalMs) return true
      if (!this.#isFull) this.#recordedMs.set(key, nowMs, nowMs)
    }
    // A full audit queue never denies CLUSTER_ACTION: replication needs it, and without replication the queue could not
    // be written to the audit topic.
    const isRejected = outcome === 'allowed' && operation !== 'CLUSTER_ACTION' && this.#rejects(request)
    if (isRejected) this.#add({ ...event, outcome: 'denied', reason: FULL }, false)
    else this.#add({ ...event, reason: reason() }, false)
    return !isRejected
  }

  rejectionOf(request: Request): KafkaError | undefined {
    const isRejected = adminApis.has(request.apiKey) && this.#rejects(request)
    return isRejected ? new KafkaError('POLICY_VIOLATION', FULL) : undefined
  }

  onResponse(request: Request, body: unknown, response: unknown): void {
    const { apiKey } = request
    const isChange = adminApis.has(apiKey) || adminTests.get(apiKey)?.(body as never, request)
    if (!isChange || (body as { validateOnly?: boolean }).validateOnly) return
    const unspecified = { resourceType: undefined, resourceName: '', errorCode: request.errorCode }
    const changes = changesByApi.get(apiKey)?.(body as never, response as never) ?? [unspecified]
    if (apiKey === offsetCommitApi.key && this.#isRepeatedCommit(request, body as OffsetCommitRequest, changes)) return
    this.#addChanges(request, changes)
  }

  onTopicsCreated(request: Request, body: unknown, response: unknown): void {
    const changes = changesByApi.get(createTopicsApi.key)!(body as never, response as never)
    // Record only successful topic creations: clients retry until the topic exists, so failures would repeat.
    this.#addChanges(
      request,
      changes.filter(({ errorCode }) => errorCode === 0),
    )
  }

  /**
   * Whether an offset commit repeats one that was recently recorded for the same connection, topics and outcomes.
   * Repeats are common: a consumer that is not a group member commits every few seconds, and its commits look like an
   * admin tool's offset resets.
   */
  #isRepeatedCommit(
    { connection }: Request,
    { groupId, topics }: OffsetCommitRequest,
    changes: readonly Change[],
  ): boolean {
    const names = topics.map(({ name, topicId }) => name || topicId).sort()
    const outcomes = [...new Set(changes.map(({ errorCode }) => errorCode))].sort()
    const key = `${connection.id} ${boundedName(`${groupId} ${outcomes} ${names}`)}`
    const nowMs = this.#platform.clock.monotonicMs()
    const lastMs = this.#recordedMs.get(key, nowMs)
    if (lastMs !== undefined && nowMs - lastMs < this.#config.auditLogRepeatIntervalMs) return true
    this.#recordedMs.set(key, nowMs, nowMs)
    return false
  }

  #addChanges(request: Request, changes: readonly Change[]): void {
    const forwarded = request.connection.isForwarding ? true : undefined
    for (const { errorCode, ...change } of changes) {
      const error = errorCode === 0 ? undefined : errorNameOf(errorCode)
      const outcome = error === undefined ? 'succeeded' : error.endsWith('AUTHORIZATION_FAILED') ? 'denied' : 'failed'
      const event = { event: 'change', outcome, ...originOf(request), forwarded, ...change, error } as const
      if (this.#isRecorded(event)) this.#add(event, error === undefined && adminApis.has(request.apiKey))
    }
  }

  get #isFull(): boolean {
    for (const queue of this.#queues.values()) if (queue.isFull) return true
    return false
  }

  /**
   * Whether to deny a request because the audit log is full. Super users are exempt, so that they can fix the cause.
   */
  #rejects({ principal }: AuthorizableRequest): boolean {
    return this.#config.auditLogWhenFull === 'refuse' && this.#isFull && !this.#superUsers.has(principal)
  }

  #addQueue(destination: 'file' | 'topic'): void {
    const gapLine = (droppedCount: number) => this.#lineOf({ event: 'gap', droppedCount })
    const bytesMax = this.#config.auditLogQueueBytes
    this.#queues.set(destination, new AuditQueue({ destination, bytesMax, platform: this.#platform, gapLine }))
  }

  #add(event: AuditEvent, isImportant: boolean): void {
    let line: Uint8Array | undefined
    const lineOnce = () => {
      line ??= this.#lineOf(event)
      return line
    }
    for (const queue of this.#queues.values()) queue.add(lineOnce, isImportant)
  }

  #lineOf(event: object): Uint8Array {
    const whole = { time: new Date(this.#platform.clock.now()).toISOString(), node: this.#config.nodeId, ...event }
    const truncated = (_field: string, value: unknown) =>
      typeof value === 'string' && value.length > TEXT_LENGTH_MAX ? `${value.slice(0, TEXT_LENGTH_MAX)}...` : value
    return Buffer.from(JSON.stringify(whole, truncated))
  }
}

type Decided = Parameters<DecisionLog['onDecision']>[1]

const FULL = 'the audit log is full, and audit.log.when.full=refuse'

function originOf({ principal, clientHost, listenerName, apiKey, clientId, correlationId }: AuthorizableRequest) {
  return { principal, clientHost, listener: listenerName, clientId, correlationId, api: apisByKey.get(apiKey)?.name }
}
