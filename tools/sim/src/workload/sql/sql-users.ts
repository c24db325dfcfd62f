import { ClientError, recoveryOf } from '@ottla/client'
import type { SeededRandom, World } from '@ottla/platform/simulated'
import { SqlError } from '@ottla/sql'
import { ServiceError, StatementError } from '@ottla/sql/server'
import type { Outcome, Request } from '../../checkers/sql-catalog.ts'
import { Violation } from '../../checkers/violation.ts'
import type { SqlInput } from './sql-input.ts'
import { NoResponse, type SqlNode } from './sql-node.ts'
import type { SqlPlan } from './sql-plan.ts'
import {
  formatQuery,
  formatStatement,
  isReplaceable,
  type Operation,
  type View,
  type ViewKind,
} from './sql-statements.ts'

/** The errors that a statement gets if another user's statement came first. */
const CONFLICTS = ['already-exists', 'unknown-source', 'unknown-query']

interface UserParts {
  readonly world: World
  readonly plan: SqlPlan
  readonly servers: readonly SqlNode[]
  readonly input: SqlInput
}

/** Users who send statements and queries to random servers. They work on the same views, so their statements conflict. */
export class SqlUsers {
  readonly requests: Request[] = []
  pushCount = 0
  readonly #parts: UserParts
  /** The number in the name of each kind's current view. A DROP increases it, so that the next view has a new topic. */
  readonly #generations = new Map<ViewKind, number>()
  /** The query id of each view whose creation was acknowledged. */
  readonly #queryIds = new Map<string, string>()
  #isStopping = false

  constructor(parts: UserParts) {
    this.#parts = parts
  }

  /** Resolves when `stop` was called and all requests have ended. */
  async run(): Promise<void> {
    const { world, plan } = this.#parts
    const users = Array.from({ length: plan.userCount }, (_, index) => world.random.fork(`user ${index}`))
    await Promise.all([...users.map((random) => this.#sendStatements(random)), this.#sendQueries()])
  }

  stop(): void {
    this.#isStopping = true
  }

  async send(operation: Operation, server: SqlNode): Promise<Outcome> {
    const { input } = this.#parts
    const text = formatStatement(operation, this.requests.length)
    const request: Request = { operation, text, paymentsBefore: input.acknowledgedCount, outcome: { kind: 'unknown' } }
    this.requests.push(request)
    try {
      const properties = 'start' in operation ? [['auto.offset.reset', operation.start] as const] : []
      const [entity] = await server.runStatements({ text, properties })
      const { queryId } = entity!.commandStatus as { queryId: string | null }
      const offset = entity!.commandSequenceNumber as number
      request.outcome = { kind: 'acknowledged', offset, paymentsAfter: input.payments.length }
      if ('view' in operation && queryId !== null) this.#queryIds.set(operation.view.name, queryId)
    } catch (error) {
      const cause = causeOf(error)
      if (cause instanceof SqlError && this.#isConflict(cause)) request.outcome = { kind: 'rejected' }
      else if (!isOutage(cause)) throw new Violation(`${server.node.name} has failed to run ${text}`, { cause })
    }
    return request.outcome
  }

  #isConflict({ code, message }: SqlError): boolean {
    if (CONFLICTS.includes(code)) return true
    // A DROP whose server was killed keeps its topic reserved for a minute.
    const topic = /not finished deleting the topic (\w+)/.exec(message)?.[1]
    return this.requests.some(
      ({ text, outcome }) => outcome.kind === 'unknown' && text.includes(` ${topic} DELETE TOPIC`),
    )
  }

  async #sendStatements(random: SeededRandom): Promise<void> {
    const { world, plan, servers } = this.#parts
    while (!this.#isStopping) {
      const server = random.pick(servers)
      const sending = this.send(this.#drawOperation(random), server)
      await Promise.all([sending, random.chance(plan.interruptChance) && this.#interrupt(server, random)])
      await world.sleep(random.between([0, random.pick([50, 3_000, 6_000])]))
    }
  }

  /** A statement takes milliseconds, so the faults of the plan would rarely hit one. */
  async #interrupt(server: SqlNode, random: SeededRandom): Promise<void> {
    const { world, plan } = this.#parts
    await world.sleep(random.between([0, random.pick([10, 40]) * (plan.isSlowNetwork ? 25 : 1)]))
    if (random.chance(0.7)) world.network.resetConnections(server.node.name)
    else if (server.isReady) server.start()
  }

  #drawOperation(random: SeededRandom): Operation {
    const kind = random.pick(this.#parts.plan.viewKinds)
    const generation = this.#generations.get(kind) ?? 0
    const view: View = { kind, name: `${kind}_${generation}` }
    const queryId = this.#queryIds.get(view.name)
    const start = kind === 'LARGE' && random.chance(0.5) ? 'latest' : 'earliest'
    const action = random.pick(['CREATE', 'REPLACE', 'REPLACE', 'PAUSE', 'RESUME', 'RESUME', 'END'] as const)
    if (action === 'PAUSE' || action === 'RESUME') {
      if (queryId !== undefined) return { action, queryId }
    } else if (action === 'END') {
      if (queryId !== undefined) this.#generations.set(kind, generation + 1)
      if (queryId !== undefined && random.chance(0.4)) return { action: 'TERMINATE', queryId }
      return { action: 'DROP', view, deletesTopic: random.chance(0.6) }
    } else if (action === 'REPLACE' && isReplaceable(view)) return { action, view, start }
    return { action: 'CREATE', view, start }
  }

  /** Runs push queries, which the user closes after a random time unless their server ends first. */
  async #sendQueries(): Promise<void> {
    const { world, servers } = this.#parts
    const random = world.random.fork('push queries')
    while (!this.#isStopping) {
      const text = `${formatQuery(random.pick(['LARGE', 'TOTALS', 'TOTALS', 'MATCHED'] as const))} EMIT CHANGES;`
      const closing = new AbortController()
      void world.sleep(random.between([0, random.pick([100, 5_000])])).then(() => closing.abort())
      this.pushCount++
      await random
        .pick(servers)
        .runQuery({ text }, closing.signal)
        .catch((error: unknown) => {
          const cause = causeOf(error)
          if (cause !== closing.signal.reason && !isOutage(cause)) throw new Violation(`${text} has failed`, { cause })
        })
      await world.sleep(random.between([0, 6_000]))
    }
  }
}

function causeOf(error: unknown): unknown {
  return error instanceof StatementError ? error.cause : error
}

/** Whether a fault explains the error. The statement may then have been applied or not. */
function isOutage(error: unknown): boolean {
  if (error instanceof ServiceError) return ['stopping', 'behindOnCommands'].includes(error.kind)
  if (error instanceof ClientError && error.kind === 'closed') return true
  return error instanceof NoResponse || recoveryOf(error) === 'retriable'
}
