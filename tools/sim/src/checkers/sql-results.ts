import type { Payment } from '../workload/sql/sql-input.ts'
import { LARGE_AMOUNT, typeOf, type ViewKind, WINDOW_MS } from '../workload/sql/sql-statements.ts'
import type { QueryModel } from './sql-catalog.ts'
import { demand } from './violation.ts'

/** A row of a query's result. The key of a windowed row ends with `@` and the start of its window. */
export interface ResultRow {
  readonly key: string
  readonly value: Readonly<Record<string, unknown>>
}

export interface Expectation {
  readonly payments: readonly Payment[]
  /** Whether no input may be processed twice. */
  readonly isExact: boolean
  /** Whether aggregates must count every input. */
  readonly hasReliableState: boolean
  /** The id of the first payment that was sent after every server had applied all statements. */
  readonly firstSettledId: number
}

/**
 * Compares a query's result with the result of plain loops over the input. Throws for a wrong row. A missing row may
 * still arrive, so the function returns its description instead.
 */
export function checkRows(query: QueryModel, rows: readonly ResultRow[], expected: Expectation): string | undefined {
  const missing = (typeOf(query.view) === 'TABLE' ? checkTable : checkStream)(query, rows, expected)
  return query.state === 'ENDED' ? undefined : missing
}

function checkStream(query: QueryModel, rows: readonly ResultRow[], expected: Expectation): string | undefined {
  const { id: queryId, view, createdBy, hasExtra } = query
  const { operation, outcome, paymentsBefore } = createdBy
  const isLatest = 'start' in operation && operation.start === 'latest'
  const seen = new Set<number>()
  for (const { value } of rows) {
    const { EXTRA, ...columns } = value
    const id = columns.ID as number
    const payment = expected.payments[id]
    const [found, wanted] = [JSON.stringify(columns), JSON.stringify(payment && computeRow(view.kind, payment))]
    demand(found === wanted, () => `${queryId} has written ${found} instead of ${wanted}`)
    demand(!expected.isExact || !seen.has(id), () => `${queryId} has written payment ${id} twice`)
    demand(!isLatest || id >= paymentsBefore, () => `${queryId} starts at latest, but has read the older payment ${id}`)
    demand(id < expected.firstSettledId || hasExtra === (EXTRA === true), () => {
      return `${queryId} has processed payment ${id} with the wrong version of its query`
    })
    seen.add(id)
  }
  const firstId = !isLatest ? 0 : outcome.kind === 'acknowledged' ? outcome.paymentsAfter : expected.firstSettledId
  const missing = expected.payments.slice(firstId).find((one) => computeRow(view.kind, one) && !seen.has(one.id))
  return missing && `${queryId} has no row for payment ${missing.id}`
}

function computeRow(kind: ViewKind, { id, account, amount, hasReceipt }: Payment): object | undefined {
  if (kind === 'OWNED') return { ID: id, OWNER: `owner of ${account}` }
  if (kind === 'LARGE') return amount >= LARGE_AMOUNT ? { ID: id, AMOUNT: amount } : undefined
  return hasReceipt ? { ID: id, AMOUNT: amount, CODE: `receipt ${id}` } : undefined
}

function checkTable({ id, view }: QueryModel, rows: readonly ResultRow[], expected: Expectation): string | undefined {
  const wanted = new Map<string, { N: number; TOTAL: number }>()
  for (const { region, account, amount, timestampMs } of expected.payments) {
    const key = view.kind === 'TOTALS' ? region : `${account}@${timestampMs - (timestampMs % WINDOW_MS)}`
    const { N, TOTAL } = wanted.get(key) ?? { N: 0, TOTAL: 0 }
    wanted.set(key, { N: N + 1, TOTAL: TOTAL + amount })
  }
  const latest = new Map<string, { N: number; TOTAL: number }>()
  for (const { key, value } of rows) {
    const [found, limit] = [value as { N: number; TOTAL: number }, wanted.get(key)]
    const describe = () => `${id} has ${JSON.stringify(found)} for ${key}, and the input has ${JSON.stringify(limit)}`
    demand(limit !== undefined, describe)
    if (expected.isExact) {
      demand(found.N < limit.N || (found.N === limit.N && found.TOTAL === limit.TOTAL), describe)
      demand(found.N > (latest.get(key)?.N ?? 0), () => `${id} has repeated or undone the count ${found.N} of ${key}`)
    }
    latest.set(key, found)
  }
  for (const [key, { N, TOTAL }] of wanted) {
    const found = latest.get(key)
    if (found === undefined || (expected.hasReliableState && (found.N < N || found.TOTAL < TOTAL)))
      return `${id} has ${JSON.stringify(found)} for ${key}, and the input has ${JSON.stringify({ N, TOTAL })}`
  }
  return undefined
}
