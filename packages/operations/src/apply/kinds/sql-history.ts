/** Reports where the records and topics of earlier statements make a result differ from that on an empty cluster. */
import type { Findings, PlanOptions } from '../adapter.ts'
import type { Declaration } from '../declaration.ts'
import { identify } from '../sql-text.ts'
import type { Existing } from './sql-catalog.ts'
import type { Preview, Statement } from './sql-preview.ts'

/** A renamed query looks like a new one. If it keeps its topic, it repeats the records or starts the aggregates again. */
export function checkSharedTopic(
  { at, name, definition, sources, preview }: Statement,
  existing: readonly Existing[],
  declaration: Declaration,
  { prune }: PlanOptions,
  findings: Findings,
): void {
  if (sources.length === 0 || preview?.topic === undefined) return
  for (const other of existing) {
    const isWriter = other.topic === preview.topic && other.sources.some((source) => source !== other.name)
    if (!isWriter || declaration.sql.has(other.key)) continue
    const renamed = identify(other.statement, other.dialect)?.withName(name) ?? ''
    const isRename =
      identify(renamed, other.dialect)?.definition === definition ||
      (prune && [other.name, other.name.toLowerCase()].some((one) => declaration.owns(one)))
    const message = `sql ${name}: the undeclared ${other.name} already writes to the topic ${other.topic}, and a new query does not continue its work, so readers can get records twice or aggregates that start again`
    if (isRename) findings.problem(at, `${message}; keep the old name, or choose another topic`)
    else findings.warn(at, message)
  }
}

/** `statements` has each statement after those that it reads. */
export function reportKeptHistory(
  statements: readonly Statement[],
  declaration: Declaration,
  findings: Findings,
): void {
  // For each stream or table, the streams up to it whose queries the plan replaces.
  const replaced = new Map<string, Statement[]>()
  for (const statement of statements) {
    const { at, key, definition, sources, current, hasRun, preview } = statement
    if (preview === undefined || preview.problem !== undefined) continue
    if (preview.partitions && declaration.topics.get(preview.topic!) === undefined)
      findings.warn(
        at,
        `sql ${key}: its topic ${preview.topic} keeps partitions: ${preview.partitions.from}, but would get ${preview.partitions.to} on an empty cluster; declare the topic to choose`,
      )
    const upstream = [...new Set(sources.flatMap((name) => replaced.get(name) ?? []))]
    const isReplaced = current?.query !== undefined && (!hasRun || preview.columns !== undefined)
    replaced.set(key, isReplaced && definition.startsWith('STREAM ') ? [...upstream, statement] : upstream)
    if (!definition.startsWith('TABLE ')) continue
    // A stream that only gains columns does not affect a table whose statement stays the same.
    for (const stream of upstream.filter((one) => !one.hasRun || !hasRun))
      findings.warn(
        at,
        `sql ${key} can differ from its result on an empty cluster, because the change of ${stream.key} applies only to new records; to compute the earlier ones again, give ${stream.key} another name and topic`,
      )
    // The server itself warns about new columns.
    if (isReplaced && !preview.rebuild && !preview.columns)
      findings.warn(
        at,
        `sql ${key} keeps the rows that its earlier query has computed; REBUILD TABLE computes them again`,
      )
  }
}

/** Whether a list of columns changes a type, and does not only gain columns or fields. */
export function changesTypes({ from, to }: NonNullable<Preview['columns']>): boolean {
  // A name belongs to its type, which could otherwise match that of a later column.
  const fieldsOf = (text: string) => text.split(/[<>,]/).map((one) => one.trim())
  const later = fieldsOf(to)
  let next = 0
  return fieldsOf(from)
    .filter(Boolean)
    .some((field) => {
      next = later.indexOf(field, next) + 1
      return next === 0
    })
}

/** A database can fill a new column in its existing rows without an event for any of them. */
export function warnOfUnfilledColumns({ at, key, definition, sources, preview }: Statement, findings: Findings): void {
  const { from = '', to = '' } = preview?.columns ?? {}
  if (!definition.startsWith('TABLE ') || sources.length > 0 || !to.startsWith(`${from}, `)) return
  findings.warn(
    at,
    `sql ${key} gains ${to.slice(from.length + 2)}, which its earlier records lack. If a migration has given the existing rows a value, have the connector take a snapshot of the table`,
  )
}
