import { isFlinkPlan, isTableStep, listSteps, type QueryPlan, type Step, type StepOf } from '../catalog/query-plan.ts'
import { formatColumns, type Source } from '../catalog/source.ts'
import { skipRowSteps } from '../catalog/volatility.ts'
import { type Position, SqlError } from '../errors.ts'
import { formatName } from '../syntax/format-expression.ts'
import { type Catalogs, isVisible, nameQueries } from './query-names.ts'
import { findJoinProblem } from './replace-join.ts'
import { findTypeDependent, widenColumns } from './replace-types.ts'

const OTHER_CHANGES = 'ALTER QUERY changes settings. For other changes,'

/** A plan with the query's own text. The `statement` of its target is another one if the query is an INSERT. */
interface Query {
  readonly statement: string
  readonly plan: QueryPlan
}

/** Returns whether REBUILD TABLE applies. It writes each row again, which would repeat a stream's rows and final results. */
export function isRebuildable({ step, target, writesTopic }: QueryPlan): boolean {
  const isFinal = listSteps(step).some((one) => one.kind === 'aggregate' && one.isFinal)
  return writesTopic && target.type === 'TABLE' && !isFlinkPlan(step) && !isFinal
}

/** Returns the procedure for a change that needs another topic. */
export function describeSwap({ type, name }: Pick<Source, 'type' | 'name'>): string {
  const [current, other] = [name, `${name}_2`].map(formatName)
  return `run SET 'auto.offset.reset'='earliest' and create it as ${other}. When that has caught up, run ALTER ${type} ${current} SWAP WITH ${other} and DROP ${type} ${other}.`
}

/** Checks that a source can replace another without changing the meaning of the records in their topic. */
export function checkSourceReplacement(old: Source, next: Source, catalogs: Catalogs, position: Position): void {
  const { catalog } = catalogs
  const readers = catalog.readersOf(old.name)
  const moveReaders =
    readers.length > 0
      ? ` Before the DROP, build the queries that read it again too: ${nameQueries(readers, catalogs)}.`
      : ''
  const reject = (problem: string) =>
    new SqlError('invalid-replace', `${formatName(old.name)} cannot be replaced, because ${problem}`, {
      position,
      hint: `${OTHER_CHANGES} ${describeSwap(old)}${moveReaders}`,
    })
  const describeFormat = ({ name, delimiter, nullableRepresentation, isWrapped }: Source['keyFormat']) => [
    name,
    delimiter,
    nullableRepresentation,
    isWrapped,
  ]
  const traitsOf = (source: Source) => ({
    topic: source.topic,
    'key format': describeFormat(source.keyFormat),
    'value format': describeFormat(source.valueFormat),
    window: source.window,
    'TIMESTAMP column': source.timestamp,
  })
  const after = traitsOf(next)
  for (const [trait, value] of Object.entries(traitsOf(old))) {
    if (JSON.stringify(value) !== JSON.stringify(after[trait as keyof typeof after]))
      throw reject(`its ${trait} would change.`)
  }
  const widened = formatColumns(widenColumns(old, next))
  const added = next.columns.slice(old.columns.length)
  if (
    formatColumns(next.columns.slice(0, old.columns.length)) !== widened ||
    added.some(({ role }) => role === 'key')
  ) {
    throw reject(`only value columns may be added, at the end. It has ${formatColumns(old.columns)}.`)
  }
  const dependent = widened === formatColumns(old.columns) ? undefined : findTypeDependent(old.name, catalog)
  if (dependent === undefined) return
  throw reject(
    `${isVisible(dependent, catalogs) ? 'the query ' : ''}${nameQueries([dependent], catalogs)} depends on its present types.`,
  )
}

/** Checks that a query can continue with the offsets and stores of another. Only filters and projections may differ. */
export function checkQueryReplacement(before: Query, after: Query, position: Position): void {
  const [old, next] = [before.plan, after.plan]
  const reject = (problem: string) =>
    new SqlError(
      'invalid-replace',
      `The query of ${formatName(next.target.name)} cannot be replaced, because ${problem}`,
      {
        position,
        hint: `${OTHER_CHANGES} ${isRebuildable(next) ? 'write REBUILD instead of CREATE OR REPLACE.' : describeSwap(next.target)}`,
      },
    )
  if (isSameQuery(before, after)) return
  const steps = [...listSteps(old.step), ...listSteps(next.step)]
  if (steps.some(hasWindow)) throw reject('it has a window.')
  if (steps.some(hasSubquery)) throw reject('it has a subquery, DISTINCT or QUALIFY.')
  if (steps.some(({ kind }) => kind === 'join')) {
    const problem = steps.some(({ kind }) => kind === 'union')
      ? 'it has a join and a UNION ALL.'
      : findJoinProblem(old.step, next.step)
    if (problem !== undefined) throw reject(problem)
  } else if (describeState(old.step) !== describeState(next.step))
    throw reject('its sources, its key, its grouping or its aggregates would change.')
  if (describeRetractions(old.step) !== describeRetractions(next.step))
    throw reject(
      'it aggregates a table, so rows that the old query added would be retracted with a different WHERE or different expressions.',
    )
}

/**
 * Returns the replacing plan with the start positions and the stores of the old one. `checkQueryReplacement` must have
 * accepted the pair, so both read the same sources in the same order. The filter of a new STARTING AT clause stays in place.
 */
export function continuePlan(before: Query, after: Query): QueryPlan {
  const [old, next] = [before.plan, after.plan]
  if (isSameQuery(before, after)) return { ...next, step: old.step }
  const oldFilters = listSteps(old.step).filter(filtersStoredRows)
  const starts = listSteps(old.step).flatMap((step) => (step.kind === 'source' ? [step.start] : []))
  const copy = (step: Step): Step => {
    if (step.kind === 'source') return { ...step, start: starts.shift() }
    if (filtersStoredRows(step)) {
      const same = oldFilters.find(({ condition }) => JSON.stringify(condition) === JSON.stringify(step.condition))
      return { ...step, input: copy(step.input), isReplaced: same === undefined || same.isReplaced }
    }
    if ('left' in step) return { ...step, left: copy(step.left), right: copy(step.right) }
    return step.kind === 'union' ? { ...step, inputs: step.inputs.map(copy) } : { ...step, input: copy(step.input) }
  }
  // A store that is new would lack the existing rows, and one that is left out could not be used again.
  const input = copy(next.step.kind === 'materialize' ? next.step.input : next.step)
  const width = next.target.columns.filter(({ role }) => role === 'value').length
  return { ...next, step: old.step.kind === 'materialize' ? { ...old.step, input, width } : input }
}

/** Returns whether the edited query of a headless server fits the old state. Unlike a replacement, it may keep a window. */
export function isSafeEdit(before: Query, after: Query): boolean {
  const [old, next] = [before.plan, after.plan]
  if (isSameQuery(before, after)) return true
  if (isFlinkPlan(old.step) || isFlinkPlan(next.step)) return false
  if ([old, next].some(({ step }) => listSteps(step).some((one) => one.kind === 'join' || hasSubquery(one))))
    return false
  const describeWindows = (last: Step) =>
    JSON.stringify(listSteps(last).flatMap((step) => (step.kind === 'aggregate' ? [step.window] : [])))
  return [describeState, describeRetractions, describeWindows].every(
    (describe) => describe(old.step) === describe(next.step),
  )
}

/** Returns whether two queries are the same, so that a replacement changes only settings. */
function isSameQuery(old: Query, next: Query): boolean {
  // A source that was swapped, or declared again with the same columns, is still the same.
  const anonymous = { name: undefined, originalName: undefined, statement: undefined, creator: undefined }
  const describeSteps = ({ step }: QueryPlan) =>
    JSON.stringify(step, (key, value) =>
      key === 'isReplaced' || key === 'isSliced' ? undefined : key === 'source' ? { ...value, ...anonymous } : value,
    )
  if (describeSteps(old.plan) === describeSteps(next.plan)) return true
  // In Flink's dialect, the text lacks the views, computed columns and watermarks that the query uses.
  return !isFlinkPlan(old.plan.step) && !isChangeable(old.plan) && describeText(old) === describeText(next)
}

/** Identifies a query by its text, whose plan may differ in another release or after a source has gained a column. */
function describeText({ statement, plan: { step, target } }: Query): string {
  const text = statement.replace(/^\s*CREATE\s+(OR\s+REPLACE\s+)?\w+\s+(IF\s+NOT\s+EXISTS\s+)?(\w+|`[^`]*`)/i, '')
  const topics = listSteps(step).flatMap((one) => (one.kind === 'source' ? one.source.topic : []))
  return JSON.stringify([text, topics, formatColumns(target.columns)])
}

function isChangeable({ step }: QueryPlan): boolean {
  return !listSteps(step).some((one) => one.kind === 'join' || hasWindow(one) || hasSubquery(one))
}

function hasWindow(step: Step): boolean {
  return step.kind === 'aggregate' && step.window !== undefined
}

function hasSubquery(step: Step): boolean {
  return step.kind === 'rank' || step.kind === 'deduplicate' || (step.kind === 'read' && step.input.kind !== 'source')
}

/** Returns whether a step is a HAVING, or the WHERE of a join of tables. */
function filtersStoredRows(step: Step): step is StepOf<'filter'> {
  if (step.kind !== 'filter') return false
  const source = skipRowSteps(step)
  return step.input.kind === 'aggregate' || (source.kind === 'join' && isTableStep(source))
}

/** Describes how the rows of a table reach an aggregate. A stored table has all columns, so its slots are stable. */
function describeRetractions(last: Step): string {
  const input = listSteps(last).find((step) => step.kind === 'aggregate')?.input
  const describe = (step: Step) =>
    step.kind === 'filter' ? step.condition : step.kind === 'project' ? step.expressions : step.kind
  return input !== undefined && isTableStep(input) ? JSON.stringify(listSteps(input).map(describe)) : ''
}

/** Describes the steps on which stored state and output keys depend. Slots are named by their source fields, which are stable. */
function describeState(last: Step): string {
  const describe = (step: Step) => {
    if (step.kind === 'source') return [step.source.originalName ?? step.source.name, step.source.topic]
    if (step.kind !== 'aggregate' && step.kind !== 'rekey') return []
    const { fields } = listSteps(step).find((one) => one.kind === 'read')!
    const bySourceField = (_key: string, value: { kind?: string; index?: number } | null) =>
      value?.kind === 'slot' ? fields[value.index!] : value
    const keys = JSON.stringify(step.kind === 'rekey' ? step.keys : step.groupBy, bySourceField)
    return [step.kind === 'rekey' ? keys : [keys, step.aggregates, step.fields.map((field) => fields[field])]]
  }
  return JSON.stringify(listSteps(last).flatMap((step): unknown[] => describe(step)))
}
