import type { Operation, View } from '../workload/sql/sql-statements.ts'
import { demand } from './violation.ts'

export type Outcome =
  // `paymentsAfter` is the number of input records that had been sent when the response arrived.
  | { readonly kind: 'acknowledged'; readonly offset: number; readonly paymentsAfter: number }
  | { readonly kind: 'rejected' | 'unknown' }

/** A statement that a user has sent. Its text is unique. */
export interface Request {
  readonly operation: Operation
  readonly text: string
  /** The number of input records that had been acknowledged when the statement was sent. */
  readonly paymentsBefore: number
  outcome: Outcome
}

/** A committed record of the command topic. */
export interface StoredCommand {
  readonly offset: number
  readonly statement: string
  readonly queryId?: string | undefined
}

export interface QueryModel {
  readonly id: string
  readonly view: View
  readonly createdBy: Request
  /** The statement that created the query or last replaced it. */
  statement: string
  hasExtra: boolean
  state: 'RUNNING' | 'PAUSED' | 'ENDED'
}

export interface CatalogModel {
  /** The names of the streams and tables that queries compute or have computed. */
  readonly views: Set<string>
  /** All queries, including those that have ended. */
  readonly queries: QueryModel[]
}

/**
 * Compares the command topic with the responses that users received, and returns the catalog that every server must
 * have. The model takes only the order of the statements and the ids of the queries from the topic.
 */
export function checkCommands(requests: readonly Request[], commands: readonly StoredCommand[]): CatalogModel {
  for (const { text, outcome } of requests) {
    const offsets = commands.filter(({ statement }) => statement === text).map(({ offset }) => offset)
    demand(offsets.length <= 1, () => `${text} was applied at the offsets ${offsets.join(' and ')}`)
    if (outcome.kind === 'rejected') demand(offsets.length === 0, () => `${text} was rejected, but applied`)
    if (outcome.kind === 'acknowledged') {
      demand(offsets[0] === outcome.offset, () => {
        return `${text} was acknowledged with offset ${outcome.offset}, but is at ${offsets[0] ?? 'no offset'}`
      })
    }
  }
  const model: CatalogModel = { views: new Set(), queries: [] }
  for (const command of commands) {
    const request = requests.find(({ text }) => text === command.statement)
    demand(request !== undefined, () => `no user has sent ${command.statement}`)
    demand(apply(model, request, command), () => `${request.text} was applied although earlier commands forbid it`)
  }
  return model
}

/** Returns false if the statement is not valid for the model's catalog. */
function apply({ views, queries }: CatalogModel, request: Request, { queryId }: StoredCommand): boolean {
  const { operation, text } = request
  const live = queries.filter(({ state }) => state !== 'ENDED')
  if ('queryId' in operation) {
    const query = live.find(({ id }) => id === operation.queryId)
    if (query === undefined) return false
    query.state = ({ PAUSE: 'PAUSED', RESUME: 'RUNNING', TERMINATE: 'ENDED' } as const)[operation.action]
    return true
  }
  const { view, action } = operation
  const query = live.find((one) => one.view.name === view.name)
  if (action === 'DROP') {
    if (query !== undefined) query.state = 'ENDED'
    return views.delete(view.name)
  }
  if (action === 'CREATE' && views.has(view.name)) return false
  views.add(view.name)
  const version = { statement: text, hasExtra: action === 'REPLACE' }
  if (query !== undefined) return Object.assign(query, version).id === queryId
  if (queryId === undefined || queries.some(({ id }) => id === queryId)) return false
  queries.push({ id: queryId, view, createdBy: request, state: 'RUNNING', ...version })
  return true
}
