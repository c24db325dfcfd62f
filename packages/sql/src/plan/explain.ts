import { findGrowingStore, inputsOf, type Step, type Timing } from '../catalog/query-plan.ts'
import { SYSTEM_COLUMNS } from '../catalog/source-row.ts'
import { formatDuration } from '../syntax/duration.ts'
import { formatName } from '../syntax/format-expression.ts'

/** Describes the steps of a plan, one on each line. The inputs of a step are indented below it. */
export function explainPlan({ step }: { readonly step: Step }): string {
  const lines = (one: Step, depth: number): string[] => [
    `${'  '.repeat(depth)}> ${describeStep(one)}${describeGrowth(one)}`,
    ...inputsOf(one).flatMap((input) => lines(input, depth + 1)),
  ]
  return lines(step, 0).join('\n')
}

function describeStep(step: Step): string {
  switch (step.kind) {
    case 'source': {
      const start = step.start && Object.entries(step.start).map(([by, value]) => `, starting at ${by} ${value}`)
      return `SOURCE ${formatName(step.source.name)} (topic ${step.source.topic}${start ?? ''})`
    }
    case 'read': {
      const columns = [...SYSTEM_COLUMNS, ...step.source.columns]
      return `READ ${step.fields.map((field) => formatName(columns[field]!.name)).join(', ')}`
    }
    case 'stamp':
      return 'NEW TIMESTAMP'
    case 'filter':
      return 'FILTER'
    case 'project':
      return `PROJECT ${count(step.expressions, 'column')}`
    case 'flatten':
      return `FLATTEN ${step.functions.map(({ name }) => name).join(', ')}`
    case 'rekey':
      return step.keys.length === 0 ? 'REMOVE KEY' : `NEW KEY of ${count(step.keys, 'column')}`
    case 'repartition':
      return `REPARTITION (topic ${step.name}-repartition)`
    case 'gather':
      return `REPARTITION (topic ${step.name}-repartition, latest partition of each key)`
    case 'toStream':
      return 'TO STREAM'
    case 'toTable':
    case 'materialize':
      return `TABLE (store ${step.name})`
    case 'aggregate': {
      const window =
        step.window &&
        `${step.window.type} window of ${formatDuration(step.window.sizeMs)} with a grace period of ${formatDuration(step.window.graceMs)}`
      const traits = [
        window,
        step.isFinal && 'final results',
        step.groupBy === undefined ? 'not repartitioned' : 'repartitioned',
      ]
      return `AGGREGATE ${step.aggregates.map(({ name }) => name).join(', ')} (${traits.filter(Boolean).join(', ')})`
    }
    case 'join': {
      const { within, historyUntilMs, asOf } = step
      if (asOf !== undefined) return `${step.type} JOIN with the version of each row's time${describeTiming(asOf)}`
      if (historyUntilMs !== undefined)
        return `${step.type} JOIN with the table's history until ${new Date(historyUntilMs).toISOString()}`
      const window =
        within && ` within ${formatDuration(within.beforeMs)} before and ${formatDuration(within.afterMs)} after`
      return `${step.type} JOIN${step.foreignKey ? ' on a foreign key' : (window ?? '')}`
    }
    case 'regularJoin':
      return `${step.type} JOIN of all rows, ${step.leftKeys.length > 0 ? `by ${count(step.leftKeys, 'column')}` : 'in one task because it has no equality'}`
    case 'upsert':
      return `CHANGES by a key of ${count(step.keys, 'column')}`
    case 'retract':
      return `TABLE without a key (store ${step.name})`
    case 'copy':
      return `TABLE of a sync (store ${step.name})`
    case 'oneRow':
      return step.zone === undefined ? 'ONE ROW' : `CURRENT DATE in ${step.zone}`
    case 'window':
      return `WINDOW with ${count(step.calls, 'function')} over each partition`
    case 'toChangelog':
      return 'OLD AND NEW ROWS'
    case 'union':
      return 'UNION ALL'
    case 'deduplicate':
      return `DEDUPLICATE by ${count(step.by, 'column')}${step.withinMs === undefined ? '' : ` (within ${formatDuration(step.withinMs)})`}`
    case 'rank':
      return `TOP ${step.count} of each partition`
    case 'sort':
      return `${step.count === undefined ? 'SORT by time' : `TOP ${step.count} of each time`}${describeTiming(step.timing)}`
    case 'close':
    case 'over':
      return `${step.kind === 'over' ? 'OVER' : 'FINAL AGGREGATE'} ${step.aggregates.map(({ name }) => name).join(', ')}${describeTiming(step.timing)}`
    case 'firstSeen':
      return `DISTINCT values of ${count(step.values, 'expression')}${describeTiming(step.timing)}`
  }
}

function describeGrowth(step: Step): string {
  if (findGrowingStore(step) === undefined) return ''
  return step.ttlMs === undefined ? ' (state without a bound)' : ` (state expires after ${formatDuration(step.ttlMs)})`
}

function describeTiming(timing: Timing | undefined): string {
  return timing ? ` (with a grace period of ${formatDuration(timing.graceMs)})` : ''
}

function count({ length }: readonly unknown[], noun: string): string {
  return `${length} ${noun}${length === 1 ? '' : 's'}`
}
